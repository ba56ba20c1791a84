package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.rotamq.cluster.EndOfTurn;
import io.rotamq.core.Shard;
import io.rotamq.mqtt.topic.TopicNames;
import io.rotamq.server.listener.admission.DisconnectQueue;
import io.rotamq.server.listener.buffer.InboundMemory;
import io.rotamq.server.listener.buffer.OutboundMemory;
import io.rotamq.server.listener.buffer.ScratchBuffers;
import io.rotamq.server.node.tuning.ReadCoalescer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One event loop, with its shard and the buffers that its connections share. Everything but {@link
 * #wake()} runs on the loop's thread.
 *
 * <p>Output is flushed by one task per turn (iteration) of the loop, after the sockets are read and
 * the mailbox is drained, so a connection is written once however many messages it got.
 */
final class ShardLoop {
    /** How long one turn may spend on the mailbox. */
    private static final long DRAIN_NANOS = 5_000_000;

    /** Ticks that are further apart show that connected clients wait for their turn. */
    private static final long SLOW_TICK_NANOS = 3 * EventLoops.TICK_MILLIS * 1_000_000;

    private static final int SPARES = 256;
    private static final int SPARE_SIZE = 2 * 1024;

    private final int index;
    private final SingleThreadEventLoop executor;
    private final EventLoops loops;
    private final Shard shard;
    private final DisconnectQueue disconnects;
    private final FailureLog failures;
    private final TransportCounters counters;
    private final TopicNames topics = new TopicNames();
    private final ReadCoalescer coalescer = new ReadCoalescer();

    private final Runnable run = this::run;
    private final Runnable wakeNow = this::wakeNow;
    private final Runnable flush = this::flush;
    private final Runnable flushAfterTurn = this::scheduleFlush;

    /** When this turn first read or had work to flush, in nanoseconds. */
    private long turnStart;

    /** When this turn began to drain the mailbox, in nanoseconds. */
    private long drainingSince;

    private long tickedAt;
    private boolean drained;
    private boolean drainAgain;
    private List<MqttConnection> dirty = new ArrayList<>();
    private List<MqttConnection> flushing = new ArrayList<>();
    private boolean flushScheduled;
    private final ByteBuf[] spares = new ByteBuf[SPARES];
    private int spareCount;
    private final ScratchBuffers scratch = new ScratchBuffers();
    private boolean stopping;
    private byte @Nullable [] sharedPayload;
    private ByteBuf sharedCopy = Unpooled.EMPTY_BUFFER;

    /** Closing connections, in deadline order because all have the same timeout. */
    private final SequencedSet<MqttConnection> closing = new LinkedHashSet<>();

    /** Connections with unsent bytes. */
    private final List<MqttConnection> backlogged = new ArrayList<>();

    /** Connections not read because another shard's mailbox is full. */
    private final List<ConnectionHandler> congested = new ArrayList<>();

    ShardLoop(int index, EventLoop executor, Shard shard, EventLoops loops) {
        this.index = index;
        this.loops = loops;
        this.executor = (SingleThreadEventLoop) executor;
        this.shard = shard;
        this.disconnects = new DisconnectQueue(this::afterMail);
        this.failures = loops.failures();
        this.counters = loops.counters();
    }

    EventLoop executor() {
        return executor;
    }

    /** The loop of another shard. */
    ShardLoop loopOf(int shard) {
        return loops.loop(shard);
    }

    Shard shard() {
        return shard;
    }

    DisconnectQueue disconnects() {
        return disconnects;
    }

    /** Runs a task in a later turn, behind what the mailbox has then. */
    private void afterMail(Runnable task) {
        var _ = executor.schedule(() -> shard.execute(task), 1, TimeUnit.MILLISECONDS);
    }

    TopicNames topics() {
        return topics;
    }

    ReadCoalescer coalescer() {
        return coalescer;
    }

    /** The time of this turn, in nanoseconds. The clock is read once for all its connections. */
    long turnTime() {
        scheduleFlush();
        return turnStart;
    }

    EventLoops loops() {
        return loops;
    }

    FailureLog failures() {
        return failures;
    }

    TransportCounters counters() {
        return counters;
    }

    InboundMemory inboundMemory() {
        return loops.inboundMemory();
    }

    OutboundMemory outboundMemory() {
        return loops.outboundMemory();
    }

    /** Polls the connection on each tick until its pending bytes have arrived. */
    void watch(MqttConnection connection) {
        backlogged.add(connection);
    }

    /**
     * Schedules a drain of the mailbox; any thread. Does nothing after shutdown, when the store may
     * still report commits that no client waits for.
     */
    void wake() {
        EndOfTurn.deferOnLink(wakeNow);
    }

    private void wakeNow() {
        submit(run);
    }

    /** Runs a task on this loop, unless that has stopped; any thread. */
    void submit(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            if (!executor.isShutdown()) {
                throw e;
            }
        }
    }

    /** Drains the mailbox, and yields to the sockets when its time for this turn is used up. */
    private void run() {
        long now = System.nanoTime();
        if (!drained) {
            drained = true;
            drainingSince = now;
            scheduleFlush();
        } else if (now - drainingSince > DRAIN_NANOS) {
            drainAgain = true;
            return;
        }
        shard.beginBatch();
        try {
            shard.run();
        } catch (Throwable failure) { // must not reach the event loop
            failures.record("draining the mailbox of shard " + index, failure);
        } finally {
            shard.endBatch();
        }
        if (loops.hasPausedReaders() && !isMailboxFull()) {
            loops.resumeReaders();
        }
    }

    void tick() {
        try {
            shard.tick();
        } catch (Throwable failure) { // must not reach the event loop
            failures.record("timers of shard " + index, failure);
        }
        resumeReaders();
        scratch.releaseIfIdle();
        long now = System.nanoTime();
        if (tickedAt != 0 && now - tickedAt > SLOW_TICK_NANOS) {
            loops.admission().loopWasSlow();
        }
        tickedAt = now;
        if (index == 0) {
            loops.admission().tick();
        }
        backlogged.removeIf(connection -> !connection.pollBacklog(now));
        coalescer.endPeriod(now);
        while (!closing.isEmpty() && closing.getFirst().closesAt() - now <= 0) {
            closing.removeFirst().closeNow();
        }
    }

    /** Returns an output buffer; for small sizes a recently used one, still in the CPU cache. */
    ByteBuf buffer(int size) {
        if (size > SPARE_SIZE) {
            return PooledByteBufAllocator.DEFAULT.directBuffer(size);
        }
        return spareCount == 0
                ? PooledByteBufAllocator.DEFAULT.directBuffer(SPARE_SIZE)
                : spares[--spareCount];
    }

    /** Null if a spare buffer is large enough, or the loop is stopping. */
    @Nullable ScratchBuffers scratchFor(int size) {
        return size > SPARE_SIZE && !stopping ? scratch : null;
    }

    /** Takes back a buffer whose content was written. */
    void recycle(ByteBuf buffer) {
        if (!stopping && spareCount < spares.length && buffer.capacity() <= 2 * SPARE_SIZE) {
            spares[spareCount++] = buffer.clear();
        } else {
            buffer.release();
        }
    }

    /** Frees the cached buffers at shutdown. */
    void releaseBuffers() {
        stopping = true;
        scratch.release();
        while (spareCount > 0) {
            spares[--spareCount].release();
        }
    }

    /** Returns a direct copy of a large payload, shared by all its receivers in this turn. */
    @SuppressWarnings("ReferenceEquality") // identity is enough to recognise the same message
    ByteBuf shared(byte[] payload) {
        if (payload != sharedPayload) {
            releaseShared(); // first, to free memory for the next copy
            sharedCopy =
                    PooledByteBufAllocator.DEFAULT.directBuffer(payload.length).writeBytes(payload);
            sharedPayload = payload;
        }
        return sharedCopy.retainedDuplicate();
    }

    private void releaseShared() {
        if (sharedPayload != null) {
            sharedPayload = null;
            sharedCopy.release();
            sharedCopy = Unpooled.EMPTY_BUFFER;
        }
    }

    /** The connection has output; it is flushed at the end of this turn. */
    void flushLater(MqttConnection connection) {
        dirty.add(connection);
        scheduleFlush();
    }

    /** Runs after the tasks of this turn, among them the mailbox. */
    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            turnStart = System.nanoTime();
            executor.executeAfterEventLoopIteration(flush);
        }
    }

    private void flush() {
        releaseShared();
        List<MqttConnection> batch = dirty;
        dirty = flushing;
        flushing = batch;
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).flush();
        }
        batch.clear();
        flushScheduled = false;
        drained = false;
        if (!dirty.isEmpty()) {
            // Output caused by the flush waits for the next turn, so that sockets are read between.
            executor.execute(flushAfterTurn);
        }
        if (drainAgain) {
            drainAgain = false;
            executor.execute(run);
        }
        awaitNextPoll();
    }

    /** Lets input accumulate for the rest of the poll interval, unless tasks are waiting. */
    private void awaitNextPoll() {
        long interval = coalescer.pollInterval();
        if (interval > 0 && executor.pendingTasks() == 0) {
            LockSupport.parkNanos(turnStart + interval - System.nanoTime());
        }
    }

    /** Force-closes the connection if it is still open at {@link MqttConnection#closesAt()}. */
    void closeAtDeadline(MqttConnection connection) {
        closing.add(connection);
    }

    /** Forgets the deadline, which would keep the closed connection on the heap. */
    void closed(MqttConnection connection) {
        closing.remove(connection);
    }

    /** Whether this loop must stop reading, for another shard's mailbox or for its own streams. */
    boolean isCongested() {
        return loops.isCongestedBesides(this) || loops.node().streams().isCongested(index);
    }

    /** Whether this shard's mailbox is above its limit; any thread. */
    boolean isMailboxFull() {
        return shard.isCongested();
    }

    /** Resumes the paused connection when {@link #isCongested()} becomes false. */
    void resumeWhenDrained(ConnectionHandler connection) {
        congested.add(connection);
        loops.notePausedReaders();
    }

    void resumeReaders() {
        if (congested.isEmpty()) {
            return;
        }
        if (isCongested()) {
            loops.notePausedReaders();
            return;
        }
        for (ConnectionHandler connection : congested) {
            connection.resume(ConnectionHandler.CONGESTED);
        }
        congested.clear();
    }
}
