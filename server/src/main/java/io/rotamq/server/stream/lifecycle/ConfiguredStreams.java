package io.rotamq.server.stream.lifecycle;

import io.rotamq.config.lint.Problem;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.durablegroup.change.OtherEdits;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The streams of the configuration file, merged into those that exist. What contradicts them is
 * left out and reported, so that an edit of the file cannot keep a broker with jobs from starting.
 *
 * @param problems what was left out
 */
public record ConfiguredStreams(Catalog catalog, List<Problem> problems) {
    private static final String KIND = "stream_not_as_configured";

    public static ConfiguredStreams merge(List<StreamDefinition> declared, Catalog present) {
        List<Problem> problems = new ArrayList<>();
        List<StreamDefinition> possible = new ArrayList<>();
        Catalog all = present;
        for (StreamDefinition stream : declared) {
            StreamDefinition stored = present.find(stream.name()).orElse(stream);
            if (stored.partitions() == stream.partitions() && stored.key().equals(stream.key())) {
                possible.add(stream);
            } else {
                possible.add(withLayoutOf(stored, stream));
                problems.add(otherLayout(stored, stream));
            }
            all = all.merge(possible.getLast());
        }
        if (refusal(all, present).isEmpty()) {
            return new ConfiguredStreams(all, problems);
        }
        Catalog accepted = present;
        for (StreamDefinition stream : possible) {
            Catalog next = accepted.merge(stream);
            Optional<String> refusal = refusal(next, present);
            refusal.ifPresent(cause -> problems.add(refused(stream, cause, present)));
            accepted = refusal.isEmpty() ? next : accepted;
        }
        return new ConfiguredStreams(accepted, problems);
    }

    private static Optional<String> refusal(Catalog next, Catalog present) {
        try {
            OtherEdits.carry(next, present).resolve(present, () -> 0);
            return Optional.empty();
        } catch (StreamException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static StreamDefinition withLayoutOf(StreamDefinition stored, StreamDefinition stream) {
        return new StreamDefinition(
                0,
                stream.name(),
                stream.topics(),
                stored.partitions(),
                stored.key(),
                stream.retention(),
                stream.clientSubscriptions(),
                stream.groups(),
                stream.gate(),
                new SlotMap(Math.min(stream.slots().wanted(), stored.partitions()), List.of()));
    }

    private static Problem otherLayout(StreamDefinition stored, StreamDefinition declared) {
        return new Problem(
                KIND,
                "Stream %s keeps %s, although the configuration file has %s: its stored messages would lose their order per key"
                        .formatted(
                                stored.name(), layout(stored, declared), layout(declared, stored)),
                "Write the former value in the file again. To change it for a group, remove the"
                    + " group from the file, restart, and run rotamq groups set NAME with --key or"
                    + " --partitions");
    }

    /** The options in which it differs from the other. */
    private static String layout(StreamDefinition stream, StreamDefinition other) {
        List<String> options = new ArrayList<>();
        if (stream.partitions() != other.partitions()) {
            options.add("partitions: " + stream.partitions());
        }
        if (!stream.key().equals(other.key())) {
            options.add("key: " + StreamOptions.describe(stream.key()));
        }
        return String.join(" and ", options);
    }

    private static Problem refused(StreamDefinition stream, String cause, Catalog present) {
        return new Problem(
                KIND,
                "Stream %s of the configuration file %s: %s"
                        .formatted(
                                stream.name(),
                                present.find(stream.name()).isPresent()
                                        ? "stays as it was"
                                        : "is not created",
                                cause),
                "Correct its entry, or delete the group or stream that is in the way, and restart");
    }
}
