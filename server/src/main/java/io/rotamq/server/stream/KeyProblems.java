package io.rotamq.server.stream;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.durablegroup.change.RetiredStreams;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.KeySample;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The choices of keys that cannot do what they were meant to, each with its fix. */
public final class KeyProblems {
    private KeyProblems() {}

    static List<Problem> of(StreamStatus stream) {
        if (stream.definition().isRetiring() || RetiredStreams.isRetired(stream.definition())) {
            return List.of(); // no new message gets its key
        }
        return Stream.concat(missing(stream).stream(), constant(stream.definition()).stream())
                .toList();
    }

    private static Optional<Problem> missing(StreamStatus stream) {
        KeySample sample = stream.keys();
        String name = stream.definition().name();
        if (!sample.mostLackTheKey()) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        "key_missing",
                        "%d of %d recent messages in stream %s lack its key %s, and have their publisher's client identifier instead"
                                .formatted(
                                        sample.withoutKey(),
                                        sample.messages(),
                                        name,
                                        RoutingKeyText.of(stream.definition().key())),
                        "Compare the key with the messages, which rotamq streams read %s shows; upper and lower case differ"
                                .formatted(name)));
    }

    /** Counting levels from 0 is the usual cause. */
    private static Optional<Problem> constant(StreamDefinition stream) {
        if (!(stream.key() instanceof RoutingKey.TopicLevel(int level))) {
            return Optional.empty();
        }
        List<String> values =
                stream.topics().stream()
                        .map(filter ->
                                filter.levels().stream().skip(level - 1L).findFirst().orElse("#"))
                        .distinct()
                        .toList();
        if (values.size() != 1 || values.contains("#") || values.contains("+")) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        "key_constant",
                        "All messages in stream %s have the same key, because level %d of its topics is always \"%s\""
                                .formatted(stream.name(), level, values.getFirst()),
                        "Choose the level that names the device; the first is topic-level:1"));
    }

    /** Jobs wait although workers are connected, because none of them accepts their keys. */
    public static Optional<Problem> unowned(GroupStatus group) {
        return group.partitions().stream()
                .filter(_ -> !group.workers().isEmpty() && !group.definition().paused())
                .flatMap(partition -> partition.blocked().oldest().stream())
                .filter(key -> key.reason().equals("no_consumer"))
                .findFirst()
                .map(key ->
                        new Problem(
                                "keys_unmatched",
                                "Jobs wait because no connected worker's key filter matches their key, such as \"%s\""
                                        .formatted(key.key()),
                                "Start a worker for those keys, or widen a key filter"));
    }
}
