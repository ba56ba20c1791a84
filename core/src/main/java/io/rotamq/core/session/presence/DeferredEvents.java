package io.rotamq.core.session.presence;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishResult;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The events of one shard that were refused. A few are tried each second, in turn, and each success
 * draws another. There is at most one for each record. Owned by the shard.
 */
final class DeferredEvents {
    private static final EventType DEFERRED = EventType.warning("presence_deferred");
    private static final long INTERVAL_MILLIS = 1_000;
    private static final int PROBES = 32;

    /** Beyond so many, only the events are kept without which a subscriber would stay wrong. */
    private static final int CROWDED = 2_000;

    private final EventLoop loop;
    private final SequencedSet<PendingEvent> events = new LinkedHashSet<>();
    private boolean scheduled;

    DeferredEvents(EventLoop loop) {
        this.loop = loop;
    }

    void add(PendingEvent event, PublishResult.Refused why) {
        events.add(event);
        loop.meter().event(DEFERRED, LogSubject.NODE, why.reason());
        schedule();
    }

    boolean remove(PendingEvent event) {
        return events.remove(event);
    }

    boolean isCrowded() {
        return events.size() > CROWDED;
    }

    /** Some event has been committed. */
    void succeeded() {
        if (!events.isEmpty()) {
            loop.execute(this::retryOldest);
        }
    }

    private void schedule() {
        if (!scheduled && !events.isEmpty()) {
            scheduled = true;
            loop.schedule(loop.now() + INTERVAL_MILLIS, this::probe);
        }
    }

    private void probe() {
        scheduled = false;
        for (int left = Math.min(PROBES, events.size()); left > 0; left--) {
            retryOldest();
        }
        schedule();
    }

    private void retryOldest() {
        if (!events.isEmpty()) {
            events.removeFirst().attempt();
        }
    }
}
