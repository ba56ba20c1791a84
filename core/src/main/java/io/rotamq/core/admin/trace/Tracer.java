package io.rotamq.core.admin.trace;

import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.mqtt.topic.TopicName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The traces of a node; any thread. A hook first asks {@link #isOn} or {@link #watches}, which
 * allocate nothing and are one read while no trace runs.
 */
public final class Tracer {
    /** Traces that are kept, running or ended. */
    public static final int MAX_TRACES = 8;

    /** How long after its deadline a trace can be read. */
    private static final long RETENTION_MILLIS = 15 * 60_000;

    private final LongSupplier clock;
    private final LongSupplier wallClock;
    private final Map<String, Trace> traces = new LinkedHashMap<>();

    /** Null if there are none; replaced whole. */
    private volatile Trace @Nullable [] running;

    private volatile @Nullable PublishObserver observer;

    public Tracer(LongSupplier clock, LongSupplier wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
    }

    public boolean isOn() {
        return running != null;
    }

    /** Replaces the one observer; null removes it. */
    public void observe(@Nullable PublishObserver replacement) {
        observer = replacement;
    }

    /** Whether a trace, or the observer, may want events about the message and that recipient. */
    public boolean watches(TracedMessage message, @Nullable String client) {
        Trace[] all = running;
        if (all != null
                && anyWatches(all, message.publish().topic(), message.publisherId(), client)) {
            return true;
        }
        PublishObserver current = client == null ? observer : null;
        return current != null && current.wants(message.publish().topic());
    }

    /**
     * A filter before {@link #watches}. It does not read the recipient's identifier, which in a
     * fan-out would be a cache miss per delivery.
     */
    public boolean mayWatch(TracedMessage message, int clientHash) {
        Trace[] all = running;
        if (all == null) {
            return false;
        }
        for (Trace trace : all) {
            TraceSelector selector = trace.selector();
            if (selector.mayAcceptClient(clientHash)
                    || selector.acceptsClient(message.publisherId())) {
                return true;
            }
        }
        return false;
    }

    /** As {@link #watches(TracedMessage, String)}, for a record of a stream. */
    public boolean watches(TopicName topic, String client) {
        Trace[] all = running;
        return all != null && anyWatches(all, topic, null, client);
    }

    private static boolean anyWatches(
            Trace[] all, TopicName topic, @Nullable String publisher, @Nullable String client) {
        for (Trace trace : all) {
            TraceSelector selector = trace.selector();
            if ((selector.acceptsClient(client) || selector.acceptsClient(publisher))
                    && selector.acceptsTopic(topic)) {
                return true;
            }
        }
        return false;
    }

    public EventBuilder event(Step type) {
        return new EventBuilder(this, type);
    }

    /**
     * Records a hop between nodes.
     *
     * @param group null for the copy that serves a node's non-shared subscribers
     */
    public void hop(
            Step type,
            TracedMessage message,
            String peer,
            @Nullable String group,
            @Nullable String client) {
        if (watches(message, client)) {
            event(type)
                    .message(message)
                    .group(group)
                    .client(client)
                    .with(Field.PEER, peer)
                    .record();
        }
    }

    void record(EventBuilder event) {
        if (event.type() == Step.PUBLISH) {
            tellObserver(event);
        }
        Trace[] all = running;
        if (all == null) {
            return;
        }
        for (Trace trace : all) {
            if (event.topic() == null) {
                trace.addKnownTopic(event);
            }
            if (event.type() == Step.RETURN) {
                trace.noteReturn(event, wallClock.getAsLong());
            }
            if (clock.getAsLong() < trace.deadline() && trace.selector().accepts(event)) {
                trace.add(event, wallClock);
            }
            if (!trace.isRunning()) {
                refresh();
            }
        }
    }

    private void tellObserver(EventBuilder event) {
        PublishObserver current = observer;
        TopicName topic = event.topic();
        byte[] payload = event.payload();
        boolean refused = event.fields().containsKey(Field.REASON);
        if (current != null && topic != null && payload != null && !refused) {
            current.published(topic, payload, Boolean.parseBoolean(event.text(Field.RETAIN)));
        }
    }

    /**
     * Starts a trace, forgetting the oldest ended one if need be; false if too many are running.
     */
    public synchronized boolean start(Trace.Spec spec) {
        Trace trace = new Trace(spec, clock.getAsLong());
        refresh();
        if (traces.size() >= MAX_TRACES) {
            Optional<Trace> ended =
                    traces.values().stream().filter(each -> !each.isRunning()).findFirst();
            if (ended.isEmpty()) {
                return false;
            }
            traces.remove(ended.get().spec().id());
        }
        traces.put(spec.id(), trace);
        refresh();
        return true;
    }

    public synchronized @Nullable Trace find(String id) {
        refresh();
        return traces.get(id);
    }

    public synchronized List<Trace> all() {
        refresh();
        return List.copyOf(traces.values());
    }

    /** Its events stay readable. */
    public synchronized void stop(Trace trace) {
        trace.end(Trace.End.STOPPED);
        refresh();
    }

    public synchronized void delete(Trace trace) {
        traces.remove(trace.spec().id());
        stop(trace);
    }

    /** Applies deadlines and retention; also called every second. */
    public synchronized void refresh() {
        if (traces.isEmpty()) {
            running = null;
            return;
        }
        long now = clock.getAsLong();
        traces.values().removeIf(each -> now >= each.deadline() + RETENTION_MILLIS);
        traces.values().stream()
                .filter(each -> now >= each.deadline())
                .forEach(each -> each.end(Trace.End.TIME));
        Trace[] left = traces.values().stream().filter(Trace::isRunning).toArray(Trace[]::new);
        running = left.length == 0 ? null : left;
    }
}
