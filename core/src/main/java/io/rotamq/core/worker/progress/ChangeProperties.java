package io.rotamq.core.worker.progress;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.job.failure.RedrivenJob;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.stream.log.StreamIds;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.WeakHashMap;

/**
 * Tells workers with checkpoints about the streams that their group has left. One for each cursor;
 * owned by the stream's shard.
 */
public final class ChangeProperties {
    /** Well within an MQTT string. The oldest streams are left out. */
    private static final int MAX_CHARS = 32_000;

    private final String share;
    private final long streamId;
    private final List<FormerStream> formerStreams;
    private final Set<Object> told = Collections.newSetFromMap(new WeakHashMap<>());

    public ChangeProperties(GroupDefinition group, long streamId) {
        this.share = group.share();
        this.streamId = streamId;
        this.formerStreams = group.streamsBefore(streamId);
    }

    /** The ends of the former streams go only with the first job of each worker. */
    public byte[] addTo(byte[] properties, StreamRecord record, Object worker) {
        if (formerStreams.isEmpty()) {
            return properties;
        }
        String ends = told.add(worker) ? ends() : "";
        byte[] all =
                ends.isEmpty()
                        ? properties
                        : UserProperties.append(properties, "rotamq-former-streams", ends);
        RedrivenJob job = RedrivenJob.of(record);
        FormerStream first = job == null ? null : firstStream(job).orElse(null);
        if (first == null) {
            return all;
        }
        return UserProperties.append(
                all,
                "rotamq-first-group",
                groupIn(first),
                "rotamq-first-type",
                first.type().label(),
                "rotamq-first-key",
                record.keyBy(new RoutingKeys(first.key())));
    }

    /** Older stores have ids that name no stream, and then only the job's time can tell. */
    private Optional<FormerStream> firstStream(RedrivenJob job) {
        if (StreamIds.belongsTo(job.id().stream(), streamId)) {
            return Optional.empty();
        }
        return formerStreams.stream()
                .filter(each -> StreamIds.belongsTo(job.id().stream(), each.id()))
                .findFirst()
                .or(() ->
                        formerStreams.stream()
                                .filter(each -> job.time() <= each.sealedAt())
                                .findFirst());
    }

    private String ends() {
        StringJoiner text = new StringJoiner(",");
        for (FormerStream each : formerStreams.reversed()) {
            String entry =
                    String.join(
                            " ",
                            each.name(),
                            URLEncoder.encode(groupIn(each), UTF_8),
                            each.type().label(),
                            String.join(" ", each.lastJobs()));
            if (!each.lastJobs().isEmpty() && text.length() + entry.length() < MAX_CHARS) {
                text.add(entry);
            }
        }
        return text.toString();
    }

    private String groupIn(FormerStream stream) {
        return new SubscriptionFilter(share, stream.filter()).toString();
    }
}
