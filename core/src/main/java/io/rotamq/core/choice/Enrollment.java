package io.rotamq.core.choice;

import org.jspecify.annotations.Nullable;

/**
 * On which terms a session is a member of a group.
 *
 * @param choice the group's; null if no consumer has made one
 * @param tentative whether it may yet lose a race against a consumer on another node. Until that is
 *     decided it gets no messages, takes no place, and its choice has no effect
 */
public record Enrollment(@Nullable ClientChoice choice, boolean tentative) {
    public static final Enrollment NONE = new Enrollment(null, false);

    public static Enrollment of(@Nullable ClientChoice choice, boolean tentative) {
        return choice == null && !tentative ? NONE : new Enrollment(choice, tentative);
    }

    public Enrollment confirmed() {
        return of(choice, false);
    }
}
