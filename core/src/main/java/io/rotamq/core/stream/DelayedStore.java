package io.rotamq.core.stream;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.delay.DelayLimits;
import io.rotamq.core.stream.delay.DelayedQueue;
import io.rotamq.core.stream.delay.DelayedReply;
import io.rotamq.core.stream.delay.DelayedRequest;
import io.rotamq.core.stream.delay.DelayedSink;
import io.rotamq.core.stream.delay.QueueClock;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.DelayedStream;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's access to the {@linkplain DelayedStream stream of delayed messages}. Any thread.
 *
 * <p>A subscriber of {@code $delayed/#} does not stop the delay, or one debugging client would
 * swallow every delayed job.
 */
public final class DelayedStore implements DelayedQueue.Host {
    private final Streams streams;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final AtomicLong uncommittedBytes = new AtomicLong();
    private volatile DelayLimits limits = DelayLimits.DEFAULT;
    private volatile boolean releasing;
    private volatile @Nullable DelayedQueue led;
    private volatile DelayedReply.Totals totals = DelayedReply.EMPTY.totals();
    private volatile QueueClock.@Nullable Reading reading;

    DelayedStore(Streams streams) {
        this.streams = streams;
    }

    public void limits(DelayLimits next) {
        limits = next;
    }

    @Override
    public DelayLimits limits() {
        return limits;
    }

    /** Off until the node knows its subscribers, and again before it disconnects them. */
    public void releasing(boolean on) {
        releasing = on;
    }

    @Override
    public boolean isReleasing() {
        return releasing;
    }

    @Override
    public DelayedSink sink(int shard) {
        return streams.host().delayed(shard);
    }

    @Override
    public QueueClock.@Nullable Reading latestReading() {
        return reading;
    }

    /** False on a node without storage. */
    public boolean isEnabled() {
        return streams.isOpen();
    }

    /** The size of what this node has accepted, and the leader has not answered. */
    public AtomicLong uncommittedBytes() {
        return uncommittedBytes;
    }

    /** Returns false, and does nothing, if the stream does not exist. */
    public boolean append(byte[] record, int shard, AppendListener then) {
        Stream stream = new StreamMatcher(streams).match(DelayedStream.TOPIC);
        if (stream != null) {
            stream.append("", record, shard, then);
        }
        return stream != null;
    }

    /** Also runs the action if the stream cannot be created now. */
    public void create(Runnable then) {
        try {
            streams.change(DelayedStream::addTo, Callback.of(_ -> then.run(), _ -> then.run()));
        } catch (StreamException e) {
            then.run();
        }
    }

    /** Has the stream's leader answer. */
    public void request(DelayedRequest request, Callback<DelayedReply> then) {
        Callback<DelayedReply> noted =
                then.after(reply -> {
                    note(reply.totals());
                    then.done(reply);
                });
        synchronized (streams) {
            StreamDefinition stream = DelayedStream.in(streams.catalog()).orElse(null);
            if (stream == null) {
                noted.done(DelayedReply.EMPTY);
            } else {
                streams.backend().delayed(stream, request, noted);
            }
        }
    }

    private void note(DelayedReply.Totals latest) {
        totals = latest;
        long now = streams.host().loop(0).clock().millis();
        reading =
                latest.term() == 0
                        ? null
                        : new QueueClock.Reading(latest.term(), latest.time(), now);
    }

    /** Once a second: keeps the totals, and the reading of the leader's clock, up to date. */
    public void refresh() {
        boolean used = reading != null || DelayedStream.in(streams.catalog()).isPresent();
        if (used && refreshing.compareAndSet(false, true)) {
            request(
                    DelayedRequest.TOTALS,
                    Callback.of(_ -> refreshing.set(false), _ -> refreshing.set(false)));
        }
    }

    /** Of the whole cluster, as its leader last reported them. */
    public DelayedReply.Totals totals() {
        return totals;
    }

    /** Runs the queue in a partition that this node leads. */
    DelayedQueue lead(Partition partition, EventLoop loop, Consumer<StreamException> onFailure) {
        DelayedQueue queue =
                new DelayedQueue(
                        partition, loop, this, new OperationQueue(loop)::submit, onFailure);
        partition.filter(queue);
        led = queue;
        return queue;
    }

    /** Whether a stop of this node now would make a message be released twice. */
    public boolean hasUnfinishedReleases() {
        DelayedQueue queue = led;
        return queue != null && queue.isReleasing();
    }
}
