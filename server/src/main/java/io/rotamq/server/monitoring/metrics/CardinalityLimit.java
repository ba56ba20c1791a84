package io.rotamq.server.monitoring.metrics;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Selects the groups that get series of their own. The largest backlogs win, since alerts and
 * autoscalers need those; on a tie the previous selection wins, which limits series churn.
 * Thread-safe.
 */
public final class CardinalityLimit<T> {
    public static final int LIMIT = 1_000;

    private static final Comparator<Candidate<?>> PRIORITY =
            comparingLong((Candidate<?> each) -> each.backlog())
                    .thenComparing(Candidate::selected)
                    .reversed()
                    .thenComparing(Candidate::name);

    private final Function<T, String> name;
    private final ToLongFunction<T> backlog;
    private volatile Set<String> selected = Set.of();

    /** Fixes the backlog, which must not change during the sort. */
    private record Candidate<T>(T subject, String name, long backlog, boolean selected) {}

    public CardinalityLimit(Function<T, String> name, ToLongFunction<T> backlog) {
        this.name = name;
        this.backlog = backlog;
    }

    /** At most {@link #LIMIT} of the subjects. */
    public List<T> select(Collection<T> subjects) {
        List<T> chosen =
                subjects.stream()
                        .map(this::candidate)
                        .sorted(PRIORITY)
                        .limit(LIMIT)
                        .map(Candidate::subject)
                        .toList();
        selected = chosen.stream().map(name).collect(toUnmodifiableSet());
        return chosen;
    }

    private Candidate<T> candidate(T subject) {
        String key = name.apply(subject);
        return new Candidate<>(subject, key, backlog.applyAsLong(subject), selected.contains(key));
    }
}
