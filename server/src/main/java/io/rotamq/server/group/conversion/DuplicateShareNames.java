package io.rotamq.server.group.conversion;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Warns of a second durable group with one share name. MQTT allows that, but it is also what comes
 * of editing a filter where a group is declared.
 */
public final class DuplicateShareNames {
    private DuplicateShareNames() {}

    /** For a group that has just been created by a request. */
    public static List<String> ofCreated(SubscriptionFilter created, Catalog catalog) {
        return catalog.streams().stream()
                .flatMap(stream -> others(created, stream).stream())
                .limit(1)
                .map(other ->
                        "%s. If you meant to change the filter, run %s"
                                .formatted(text(created, other), replacement(created, other)))
                .toList();
    }

    /** For a group of the configuration file, whose stream has a namesake that the file lacks. */
    public static List<Problem> leftBehind(
            SubscriptionFilter declared,
            StreamDefinition stream,
            Predicate<SubscriptionFilter> isDeclared) {
        return others(declared, stream).stream()
                .filter(isDeclared.negate())
                .limit(1)
                .map(other ->
                        new Problem(
                                "same_name",
                                text(declared, other)
                                        + ". The configuration file has only the first",
                                "If you meant to change the filter, remove the group from the file, restart the broker, and run %s. Otherwise add the second to the file, or delete it"
                                        .formatted(replacement(declared, other))))
                .toList();
    }

    private static List<SubscriptionFilter> others(
            SubscriptionFilter group, StreamDefinition stream) {
        return stream.groups().stream()
                .map(GroupDefinition::group)
                .filter(each ->
                        Objects.equals(each.shareName(), group.shareName()) && !each.equals(group))
                .toList();
    }

    private static String text(SubscriptionFilter added, SubscriptionFilter other) {
        return "%s and %s are two groups with one name: each runs the jobs that match it, and rotamq work --group cannot tell them apart"
                .formatted(added, other);
    }

    private static String replacement(SubscriptionFilter added, SubscriptionFilter other) {
        return "rotamq groups delete %s --discard, and then rotamq groups set %s --filter %s"
                .formatted(quoted(added), quoted(other), quoted(added.filter()));
    }

    private static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }
}
