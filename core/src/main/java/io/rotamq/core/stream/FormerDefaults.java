package io.rotamq.core.stream;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The values that releases before 2.0 stored unasked, and that drop jobs. Their records do not tell
 * whether an operator wrote such a value, so it is read as today's default. A record that means one
 * says so.
 */
final class FormerDefaults {
    private static final long DEAD_LETTER_AGE = Duration.ofDays(14).toMillis();

    private FormerDefaults() {}

    /** The identifiers of the stream and of its groups that have such a value. */
    static List<Long> idsWith(StreamDefinition stream) {
        List<Long> ids = new ArrayList<>();
        if (!retention(stream).equals(stream.retention())) {
            ids.add(stream.id());
        }
        for (GroupDefinition each : stream.groups()) {
            if (!options(each.options()).equals(each.options())) {
                ids.add(each.id());
            }
        }
        return ids;
    }

    /** The stream with today's defaults, except under these identifiers. */
    static StreamDefinition replace(StreamDefinition stream, Set<Long> meant) {
        return new StreamDefinition(
                stream.id(),
                stream.name(),
                stream.topics(),
                stream.partitions(),
                stream.key(),
                meant.contains(stream.id()) ? stream.retention() : retention(stream),
                stream.clientSubscriptions(),
                stream.groups().stream()
                        .map(each ->
                                meant.contains(each.id())
                                        ? each
                                        : each.withOptions(options(each.options())))
                        .toList(),
                stream.gate(),
                stream.slots());
    }

    /** The size that the store of dead letters got depends on a disk that may have changed. */
    private static Retention retention(StreamDefinition stream) {
        Retention stored = stream.retention();
        return DefaultDeadLetters.isIt(stream) && stream.key().equals(DefaultDeadLetters.KEY)
                ? new Retention(
                        stored.maxAge() == DEAD_LETTER_AGE ? 0 : stored.maxAge(),
                        0,
                        stored.maxMessages(),
                        stored.untilAcknowledged())
                : stored;
    }

    private static GroupOptions options(GroupOptions stored) {
        GroupOptions options = stored;
        if (stored.get(GroupOption.UNMATCHED_KEYS) == UnmatchedKeys.SKIP) {
            options = withDefault(options, GroupOption.UNMATCHED_KEYS);
        }
        if (stored.get(GroupOption.ON_REJECT) != OnReject.DISCARD) {
            return options; // Unlimited attempts may then have been asked for, and lose nothing.
        }
        if (stored.get(GroupOption.MAX_ATTEMPTS) == 0 && stored.get(GroupOption.RETRY_FOR) == 0) {
            options =
                    withDefault(
                            withDefault(options, GroupOption.MAX_ATTEMPTS), GroupOption.RETRY_FOR);
        }
        return withDefault(options, GroupOption.ON_REJECT);
    }

    private static <T> GroupOptions withDefault(GroupOptions options, GroupOption<T> option) {
        return options.with(option, option.defaults().durable());
    }
}
