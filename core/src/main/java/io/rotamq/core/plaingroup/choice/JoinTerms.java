package io.rotamq.core.plaingroup.choice;

import org.jspecify.annotations.Nullable;

/**
 * On which terms a session is a worker of a group.
 *
 * @param choice the group's; null if no worker has made one
 * @param tentative whether it may yet lose a race against a worker on another node. Until that is
 *     decided it gets no messages, takes no place, and its choice has no effect
 */
public record JoinTerms(@Nullable ClientChoice choice, boolean tentative) {
    public static final JoinTerms NONE = new JoinTerms(null, false);

    public static JoinTerms of(@Nullable ClientChoice choice, boolean tentative) {
        return choice == null && !tentative ? NONE : new JoinTerms(choice, tentative);
    }

    public JoinTerms confirmed() {
        return of(choice, false);
    }
}
