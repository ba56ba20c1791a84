package io.rotamq.tools.qualify;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Infers how a broker selects members from a sample of its selections. */
final class SelectionPolicy {
    /** The member that received one record. */
    record Selection(String publisher, String topic, String member) {}

    private SelectionPolicy() {}

    /** Names the simplest policy that explains the selections, given in order of publishing. */
    static String infer(List<Selection> sample, int members) {
        Predicate<List<String>> constant = chosen -> Set.copyOf(chosen).size() == 1;
        Predicate<List<String>> rotating =
                chosen ->
                        IntStream.rangeClosed(members, chosen.size())
                                .allMatch(end ->
                                        Set.copyOf(chosen.subList(end - members, end)).size()
                                                == members);
        if (holds(sample, _ -> "", constant)) {
            return "One worker gets everything";
        }
        if (holds(sample, _ -> "", rotating)) {
            return "Round robin";
        }
        if (holds(sample, Selection::topic, constant)) {
            return "Affinity by topic";
        }
        if (holds(sample, Selection::publisher, constant)) {
            return "Affinity by publisher";
        }
        if (holds(sample, Selection::publisher, rotating)) {
            return "Round robin per publisher";
        }
        return holds(sample, Selection::topic, rotating)
                ? "Round robin per topic"
                : "No fixed pattern (random or by load)";
    }

    private static boolean holds(
            List<Selection> sample,
            Function<Selection, String> key,
            Predicate<List<String>> pattern) {
        return sample.stream()
                .collect(
                        Collectors.groupingBy(
                                key, Collectors.mapping(Selection::member, Collectors.toList())))
                .values()
                .stream()
                .allMatch(pattern);
    }
}
