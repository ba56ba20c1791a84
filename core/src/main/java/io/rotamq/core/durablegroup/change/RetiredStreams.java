package io.rotamq.core.durablegroup.change;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The streams that store nothing more since their last group has left. One stays while its kept
 * jobs can be searched or its ids recognise repeats, and is then deleted. Any thread.
 */
public final class RetiredStreams {
    private static final long POLL_MILLIS = 10_000;

    /** For the differences between the nodes' clocks. */
    private static final long MARGIN_MILLIS = 60_000;

    private final RunningChanges.CatalogWriter writer;
    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile long nextExpiry = Long.MAX_VALUE;

    RetiredStreams(RunningChanges.CatalogWriter writer) {
        this.writer = writer;
    }

    static boolean isNeeded(StreamDefinition old) {
        return old.keep() > 0 || old.gate().deduplicate() != null;
    }

    /** What remains of a stream once its group has finished all jobs in it. */
    static StreamDefinition of(StreamDefinition old) {
        Retention limits = old.retention();
        long keep = Math.max(1, old.keep()); // an age of 0 would be no limit
        long age = limits.maxAge() == 0 ? keep : Math.min(limits.maxAge(), keep);
        return closed(old, new Retention(age, limits.maxBytes(), limits.maxMessages(), false));
    }

    /** A stream that keeps what it has, but captures nothing and has no group. */
    static StreamDefinition closed(StreamDefinition old, Retention retention) {
        return new StreamDefinition(
                old.id(),
                old.name(),
                unusedTopics(old),
                old.partitions(),
                old.key(),
                retention,
                false,
                List.of(),
                old.gate(),
                old.slots());
    }

    /** Also true of a stream whose jobs wait between two changes. */
    public static boolean isRetired(StreamDefinition stream) {
        return stream.groups().isEmpty() && stream.topics().equals(unusedTopics(stream));
    }

    private static List<TopicFilter> unusedTopics(StreamDefinition stream) {
        return List.of(Objects.requireNonNull(TopicFilter.parse("$kept/" + stream.name())));
    }

    /** Call it with each catalog, in their order. The timer starts with the first such stream. */
    void follow(Catalog catalog, EventLoop loop) {
        nextExpiry = expiries(catalog).values().stream().reduce(Long.MAX_VALUE, Math::min);
        if (nextExpiry != Long.MAX_VALUE && !polling.getAndSet(true)) {
            loop.execute(() -> pollLater(loop));
        }
    }

    private void pollLater(EventLoop loop) {
        loop.schedule(loop.now() + POLL_MILLIS, () -> poll(loop));
    }

    private void poll(EventLoop loop) {
        long now = loop.clock().wallMillis();
        if (now < nextExpiry) {
            pollLater(loop);
            return;
        }
        Runnable again = () -> loop.execute(() -> pollLater(loop));
        try {
            writer.change(
                    current -> withoutExpired(current, now),
                    Callback.of(_ -> again.run(), _ -> again.run()));
        } catch (StreamException e) {
            again.run();
        }
    }

    private static Catalog withoutExpired(Catalog catalog, long now) {
        Map<Long, Long> expiries = expiries(catalog);
        return new Catalog(
                catalog.streams().stream()
                        .filter(each -> now < expiries.getOrDefault(each.id(), Long.MAX_VALUE))
                        .toList());
    }

    /** By stream id. An operator may have changed or removed the limit on the age since. */
    private static Map<Long, Long> expiries(Catalog catalog) {
        Map<Long, Long> expiries = new HashMap<>();
        for (FormerStream former : catalog.formerStreams()) {
            StreamDefinition stream = former.in(catalog).orElse(null);
            if (stream != null && isRetired(stream) && stream.retention().maxAge() > 0) {
                GateOptions.Deduplicate ids = stream.gate().deduplicate();
                long needed = Math.max(stream.retention().maxAge(), ids == null ? 0 : ids.window());
                long from = former.sealedAt() + MARGIN_MILLIS;
                expiries.merge(
                        stream.id(), from + Math.min(needed, Long.MAX_VALUE - from), Math::max);
            }
        }
        return expiries;
    }
}
