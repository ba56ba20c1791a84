package io.rotamq.server.stream;

import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a changing group's backlog that waits in the streams which it does not read yet.
 *
 * @param bytes before compression
 * @param uncounted the partitions that the figures do not cover
 */
public record LaterJobs(long count, long bytes, int uncounted) {

    /** Those streams hold nothing but the group's jobs. */
    public static LaterJobs of(List<StreamStatus> streams) {
        return new LaterJobs(
                streams.stream().mapToLong(StreamStatus::unpurged).sum(),
                streams.stream().mapToLong(StreamStatus::bytes).sum(),
                streams.stream().mapToInt(each -> each.unavailablePartitions().size()).sum());
    }

    /** Asks all nodes, and blocks. None unless the group is changing. */
    public static LaterJobs read(Streams streams, StreamService service, SubscriptionFilter group)
            throws StreamException {
        Catalog catalog = streams.catalog();
        List<StreamDefinition> later =
                catalog.serving(group)
                        .flatMap(stream -> stream.group(group))
                        .map(catalog::laterStreams)
                        .orElse(List.of());
        List<StreamStatus> all = new ArrayList<>();
        for (StreamDefinition each : later) {
            try {
                all.add(service.status(each.name()));
            } catch (StreamException e) {
                // One that was corrected before it had a job is deleted at any moment.
                if (streams.catalog().find(each.name()).isPresent()) {
                    throw e;
                }
            }
        }
        return of(all);
    }
}
