package io.rotamq.core.session.lifecycle;

import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.mqtt.Publish;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the wills for which a group, a stream or the disk had no room, until there is: nobody can
 * repeat a will. Like a delayed one, it is not published once its client has connected again
 * [MQTT-3.1.3-9], so it never follows that client's new status. Owned by the shard.
 */
final class DeferredWills {
    private static final long RETRY_MILLIS = 200;

    /** The attempts of one retry, so that a fleet's wills do not stall the loop. */
    private static final int BATCH = 256;

    /** They may use one part in this many of {@code limits.memory}, in addition to it. */
    private static final int MEMORY_SHARE = 8;

    private static final int OVERHEAD = 256;

    private final EventLoop loop;
    private final PublishPipeline pipeline;
    private final SequencedMap<String, Deferred> byClient = new LinkedHashMap<>();
    private Predicate<String> hasReturned = _ -> false;
    private long bytes;
    private boolean scheduled;

    DeferredWills(EventLoop loop, PublishPipeline pipeline) {
        this.loop = loop;
        this.pipeline = pipeline;
    }

    private record Deferred(Publish will, Publisher publisher, long since) {
        long size() {
            return (long) OVERHEAD
                    + will.payload().length
                    + will.properties().length
                    + will.topic().length();
        }

        /** Without the retain flag, since it is retained already; null if it has expired. */
        @Nullable Publish at(long now) {
            long expiry = will.messageExpiry();
            long left = expiry < 0 ? expiry : expiry - (now - since) / 1_000;
            return expiry >= 0 && left <= 0
                    ? null
                    : new Publish(
                            will.topic(),
                            will.payload(),
                            will.qos(),
                            false,
                            false,
                            0,
                            left,
                            will.properties());
        }
    }

    /** Sets the test of whether a client has connected again. */
    void cancelIf(Predicate<String> returned) {
        hasReturned = returned;
    }

    /** Takes a refused will, which replaces an earlier one of its client. */
    void add(Publish will, Publisher publisher) {
        if (!pipeline.hasGroupOrStream(will.topic())) {
            return;
        }
        Deferred next = new Deferred(will, publisher, loop.now());
        Deferred earlier = byClient.remove(publisher.clientId());
        bytes -= earlier == null ? 0 : earlier.size();
        long limit = loop.settings().limits().memory() / MEMORY_SHARE / loop.settings().shards();
        if (bytes + next.size() > limit) {
            drop(next, DropReason.MEMORY);
        } else {
            keep(next);
            scheduleRetry(RETRY_MILLIS);
        }
    }

    private void keep(Deferred each) {
        byClient.put(each.publisher().clientId(), each);
        bytes += each.size();
    }

    private void scheduleRetry(long delay) {
        if (!scheduled && !byClient.isEmpty()) {
            scheduled = true;
            loop.schedule(loop.now() + delay, this::retry);
        }
    }

    private void retry() {
        scheduled = false;
        int before = byClient.size();
        for (int left = Math.min(BATCH, before); left > 0; left--) {
            Deferred first = byClient.pollFirstEntry().getValue();
            bytes -= first.size();
            if (!settle(first)) {
                keep(first);
            }
        }
        scheduleRetry(byClient.size() < before ? 1 : RETRY_MILLIS);
    }

    /** False if it must go on waiting. */
    private boolean settle(Deferred each) {
        if (hasReturned.test(each.publisher().clientId())) {
            return true;
        }
        Publish will = each.at(loop.now());
        if (will == null) {
            drop(each, DropReason.EXPIRED);
            return true;
        }
        return pipeline.offerToGroups(will, each.publisher());
    }

    private void drop(Deferred each, DropReason reason) {
        loop.meter().drop(reason, LogSubject.of("client", each.publisher().clientId()));
    }
}
