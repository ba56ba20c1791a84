package io.rotamq.server.stream;

import io.rotamq.core.durablegroup.conversion.ImportProgress;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.group.conversion.GroupConversion;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes plain groups durable, by blocking calls. */
public record Conversions(Streams streams, StreamService service) {
    private static final Logger LOG = LoggerFactory.getLogger(StreamService.class);
    private static final Duration IMPORT_WAIT = Duration.ofSeconds(3);
    private static final Duration IMPORT_POLL = Duration.ofMillis(5);

    /**
     * Makes a plain group durable, with equivalent options, in the stream that fits it or in a new
     * one. Its workers stay connected. Waits a few seconds for its backlog to move; see {@link
     * #importProgress}.
     */
    public GroupConversion.Outcome makeDurable(SubscriptionFilter group, Map<?, ?> request)
            throws StreamException {
        GroupConversion conversion =
                GroupConversion.ofPlain(group, streams.host().routes(), request);
        Catalog before = streams.catalog();
        GroupConversion.Outcome plan = conversion.plan(before);
        if (before.serving(group).isEmpty()) {
            checkWorkers(group);
        }
        if (conversion.isDryRun()) {
            before.with(plan.stream()).resolve(before, () -> 0);
            return plan;
        }
        service.change(current -> current.with(conversion.plan(current).stream()));
        if (before.serving(group).isEmpty()) {
            service.log(LOG).info("Made {} durable in stream {}", group, plan.stream().name());
        }
        awaitImport(group);
        return plan;
    }

    public void awaitImport(SubscriptionFilter group) {
        long deadline = System.nanoTime() + IMPORT_WAIT.toNanos();
        while (!importProgress(group).isDone() && System.nanoTime() < deadline) {
            LockSupport.parkNanos(IMPORT_POLL.toNanos());
        }
    }

    /** How far the backlog that a group had while it was plain has moved into its stream. */
    public ImportProgress importProgress(SubscriptionFilter group) {
        return streams.catalog()
                .serving(group)
                .flatMap(stream -> stream.group(group))
                .map(streams.imports()::progress)
                .orElse(ImportProgress.DONE);
    }

    /** A worker at QoS 0 would lose its group, and be refused when it subscribes again. */
    private void checkWorkers(SubscriptionFilter name) throws StreamException {
        Group group = streams.host().routes().group(name);
        Roster roster = group == null ? Roster.EMPTY : group.roster();
        for (int i = 0; i < roster.size(); i++) {
            if (roster.worker(i).grant().qos() == 0) {
                throw StreamException.conflict(
                        "a durable group needs acknowledgements, but %s has subscribed with QoS 0; let it subscribe with QoS 1, or unsubscribe"
                                .formatted(roster.worker(i).recipient().clientId()));
            }
        }
    }
}
