package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.doctor.WrittenSettings.Entry;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The upgrade steps for durable groups and streams. */
final class GroupSteps {
    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                                    "qos-0",
                                    "Have a worker that subscribes to a durable group with QoS 0",
                                    """
                                    Subscribe with QoS 1. QoS 0 is refused, and a stored session
                                    loses such a subscription. The jobs wait meanwhile
                                    """)
                            .shownBy(GroupSteps::workersAtQos0)
                            .orPossiblyIf(Installation::hasDurableGroups),
                    step(
                                    "on-reject",
                                    "Have a durable group that discards a job at a negative PUBACK",
                                    """
                                    The job is now retried. To discard it, write `on-reject: discard`
                                    in the group's file, or run `rotamq groups set NAME --on-reject
                                    discard` once every node is upgraded. Do so even if you had set
                                    it by a command, since the store does not tell
                                    """)
                            .shownBy(node -> withDefault(node, GroupSteps::discards, "on-reject")),
                    step(
                                    "retry-limit",
                                    "Have a durable group that got no limit of attempts by default",
                                    """
                                    A job that keeps failing now becomes a dead letter after 24
                                    hours. To retry it without end, set `retry-for` to `forever`
                                    """)
                            .shownBy(node ->
                                    withDefault(
                                            node,
                                            GroupSteps::hasNoRetryOptions,
                                            "max-attempts",
                                            "retry-for")),
                    step(
                                    "unmatched-keys",
                                    "Count on a durable group to drop the keys that no worker's key"
                                            + " filter matches",
                                    """
                                    Their jobs now wait. To drop them, write `unmatched-keys: skip`
                                    in the group's file, or run `rotamq groups set NAME
                                    --unmatched-keys skip` once every node is upgraded. Do so even
                                    if you had set it by a command
                                    """)
                            .shownBy(GroupSteps::workersWithKeyFilters)
                            .orPossiblyIf(
                                    node -> node.storedGroups().anyMatch(GroupSteps::skipsKeys)),
                    step(
                                    "group-type",
                                    "Declare a group without `type` on a stream that has a key or a"
                                            + " gate",
                                    """
                                    It is now `key_shared`. A group of the configuration file changes
                                    at the next start, and one of `apply` at the next run. Write
                                    `type: shared` to prevent that. Other stored groups keep their
                                    type
                                    """)
                            .shownBy(GroupSteps::groupsWithoutType)
                            .orPossibly(),
                    step(
                                    "retry-for",
                                    "Count on `retry-for` to give jobs up while no other job"
                                            + " succeeds",
                                    """
                                    They are now retried until one does. Skip them with `rotamq
                                    groups jobs NAME --skip`, or set `--retry-for 0` so that
                                    `max-attempts` alone decides
                                    """)
                            .shownBy(node -> node.groups(GroupSteps::retriesInOrder))
                            .orPossiblyIf(Installation::hasDurableGroups),
                    step(
                                    "dead-letters",
                                    "Count on dead letters to go after 14 days, or at a size",
                                    """
                                    They stay until you redrive or discard them. To have them
                                    removed, run `rotamq streams update rotamq-dead-letters` with
                                    `--max-age 14d` or `--max-bytes` once every node is upgraded. An
                                    age other than 14 days stays as you have set it
                                    """)
                            .shownBy(GroupSteps::storeOfDeadLetters),
                    step(
                                    "own-stream",
                                    "Count on `groups create` or `make-durable` to pick a stream"
                                            + " that has a limit or a gate",
                                    """
                                    Name it with `--stream`, or the group gets a stream of its own.
                                    Existing groups stay where they are
                                    """)
                            .onlyIf(node -> node.storedStreams().anyMatch(GroupSteps::isLimited)),
                    step(
                            "make-durable",
                            "Use `make-durable` without `--max-age` or `--max-bytes`",
                            """
                            Its new stream removes finished jobs, like that of `groups create`, so
                            use `groups set --keep` for a history. With `--key`, the group is
                            `key_shared`
                            """),
                    step(
                            "api-defaults",
                            "Create groups with `POST /api/v1/groups`",
                            """
                            Remove `?defaults=`, which is refused. A new group retries for 24 hours
                            unless the body has `retry-for` or `max-attempts`. An existing group
                            keeps its ten attempts until you give it `--retry-for 24h`
                            """));

    private GroupSteps() {}

    static boolean hasGate(Entry stream) {
        return stream.has("deduplicate.id") || stream.has("sequence.number");
    }

    private static Stream<String> workersAtQos0(Installation node) {
        return node.sessionsWith(
                each -> each.options().qos() == 0 && node.isDurable(each.filter()));
    }

    private static Stream<String> workersWithKeyFilters(Installation node) {
        return node.sessionsWith(each ->
                !each.keys().isEmpty()
                        && node.storedGroups()
                                .filter(GroupSteps::skipsKeys)
                                .anyMatch(group -> group.group().equals(each.filter())));
    }

    /** The file's groups that write none of the keys, and the other ones with the old default. */
    private static Stream<String> withDefault(
            Installation node, Predicate<GroupDefinition> stored, String... keys) {
        List<String> ofFile = node.groupsOfFile().map(group -> group.text("share")).toList();
        return Stream.concat(
                node.groupsOfFile()
                        .filter(group -> Stream.of(keys).noneMatch(group::has))
                        .map(group -> "the group " + group.text("share")),
                node.groups(group -> !ofFile.contains(group.share()) && stored.test(group)));
    }

    private static boolean discards(GroupDefinition group) {
        return group.get(GroupOption.ON_REJECT) == OnReject.DISCARD;
    }

    private static boolean hasNoRetryOptions(GroupDefinition group) {
        return discards(group)
                && group.get(GroupOption.MAX_ATTEMPTS) == 0
                && group.get(GroupOption.RETRY_FOR) == 0;
    }

    private static boolean skipsKeys(GroupDefinition group) {
        return group.type() == GroupType.KEY_SHARED
                && group.get(GroupOption.UNMATCHED_KEYS) == UnmatchedKeys.SKIP;
    }

    /** In such a group, a failing job holds up all others of its partition. */
    private static boolean retriesInOrder(GroupDefinition group) {
        return group.get(GroupOption.RETRY_FOR) > 0
                && (group.type() == GroupType.FAILOVER || group.type() == GroupType.EXCLUSIVE);
    }

    private static Stream<String> groupsWithoutType(Installation node) {
        return node.settings()
                .entries("streams")
                .filter(stream -> hasGate(stream) || hasKey(stream))
                .flatMap(stream -> stream.entries("subscriptions"))
                .filter(group -> !group.has("type"))
                .map(Entry::describe);
    }

    private static boolean hasKey(Entry stream) {
        return stream.has("key")
                && !Tokens.fold(stream.text("key")).equals(Tokens.fold("client-id"));
    }

    private static Stream<String> storeOfDeadLetters(Installation node) {
        return node.stored().catalog.streams().stream()
                .filter(DefaultDeadLetters::isIt)
                .map(stream -> "the stream " + stream.name());
    }

    private static boolean isLimited(StreamDefinition stream) {
        return stream.gate().isOn()
                || stream.retention().limitsSize()
                || stream.retention().maxAge() > 0;
    }
}
