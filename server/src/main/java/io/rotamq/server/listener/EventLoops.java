package io.rotamq.server.listener;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.rotamq.core.Node;
import io.rotamq.core.port.Waker;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.listener.admission.RejectedLogins;
import io.rotamq.server.listener.admission.ThreadPriority;
import io.rotamq.server.listener.buffer.InboundMemory;
import io.rotamq.server.listener.buffer.OutboundMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loops, one per shard. Created before the node, which needs this as its {@link Waker};
 * {@link #start} then assigns the shards.
 */
public final class EventLoops implements Waker {
    static final long TICK_MILLIS = 100;

    /**
     * Without a quiet period, a loop may terminate before it has closed its connections. Used only
     * if some are still open.
     */
    private static final long QUIET_MILLIS = 50;

    private final Transport transport;
    private final IoEventLoopGroup group;
    private final TransportCounters counters = new TransportCounters();
    private final FailureLog failures = new FailureLog(counters);
    private final InboundMemory inboundMemory = InboundMemory.ofThisProcess();
    private final OutboundMemory outboundMemory = OutboundMemory.ofThisProcess();
    private final RejectedLogins rejectedLogins = new RejectedLogins();
    private final Admission admission;

    /** Written once by {@link #start}, before any connection exists. */
    private List<ShardLoop> loops = List.of();

    private Map<EventExecutor, ShardLoop> byExecutor = Map.of();

    private ConnectPrecheck precheck = ConnectPrecheck.NONE;

    private volatile @Nullable Node node;

    /** Whether a connection is paused by congestion; written by all loops. */
    private volatile boolean pausedReaders;

    private EventLoops(int count, Transport transport) {
        this.transport = transport;
        this.admission = new Admission(count, () -> System.nanoTime() / 1_000_000);
        this.group =
                new MultiThreadIoEventLoopGroup(
                        count,
                        new DefaultThreadFactory("rotamq-loop", false, Thread.NORM_PRIORITY),
                        transport.handlers());
    }

    /** Creates the loops on the fastest available transport. */
    public static EventLoops create(int count) {
        return new EventLoops(count, Transport.best());
    }

    static EventLoops create(int count, Transport transport) {
        return new EventLoops(count, transport);
    }

    /** Starts without a {@link ConnectPrecheck}. */
    public void start(Node node) {
        start(node, ConnectPrecheck.NONE);
    }

    /** Assigns the shards and starts the timers. Call it before binding listeners. */
    public void start(Node node, ConnectPrecheck connectPrecheck) {
        this.node = node;
        precheck = connectPrecheck;
        List<ShardLoop> made = new ArrayList<>();
        Map<EventExecutor, ShardLoop> index = new HashMap<>();
        for (EventExecutor executor : group) {
            int i = made.size();
            ShardLoop loop = new ShardLoop(i, (EventLoop) executor, node.shard(i), this);
            made.add(loop);
            index.put(executor, loop);
        }
        byExecutor = index;
        loops = List.copyOf(made);
        for (ShardLoop loop : loops) {
            loop.executor()
                    .scheduleWithFixedDelay(
                            loop::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
            loop.wake(); // something may have been posted before
        }
    }

    /** Lets loops with many slow clients poll only this often. Call it after {@link #start}. */
    public void coalesceReads(Duration pollInterval) {
        for (ShardLoop loop : loops) {
            loop.executor().execute(() -> loop.coalescer().setInterval(pollInterval));
        }
    }

    /** Lets the loops run ahead of the node's other threads. Call it after {@link #start}. */
    public void raisePriority() {
        ThreadPriority.raiseCompiler();
        loops.forEach(loop -> loop.executor().execute(ThreadPriority::raise));
    }

    /** The thread of a shard, for a client inside this process. */
    public ScheduledExecutorService executor(int shard) {
        return loops.get(shard).executor();
    }

    /** Whether {@link #start} was called. */
    public boolean areStarted() {
        return !loops.isEmpty();
    }

    @Override
    public void wake(int shard) {
        if (!loops.isEmpty()) { // else start() does it
            loops.get(shard).wake();
        }
    }

    boolean isCongestedBesides(ShardLoop reader) {
        for (int i = 0; i < loops.size(); i++) {
            ShardLoop loop = loops.get(i);
            if (loop != reader && loop.isMailboxFull()) {
                return true;
            }
        }
        return false;
    }

    /** Notes that a connection is paused until the other shards' mailboxes drain. */
    void notePausedReaders() {
        pausedReaders = true;
    }

    boolean hasPausedReaders() {
        return pausedReaders;
    }

    /** Called after a mailbox has drained: each loop checks whether it can resume reading. */
    void resumeReaders() {
        pausedReaders =
                false; // loops that are still congested set it again; the tick covers a race
        for (ShardLoop loop : loops) {
            loop.executor().execute(loop::resumeReaders);
        }
    }

    /** {@code epoll} or {@code nio}. */
    public String transport() {
        return transport.name();
    }

    /** What the transport counts. */
    public TransportCounters counters() {
        return counters;
    }

    /** Decides which new connections are served next. */
    public Admission admission() {
        return admission;
    }

    RejectedLogins rejectedLogins() {
        return rejectedLogins;
    }

    /** After {@link #start}. */
    Node node() {
        return Objects.requireNonNull(node);
    }

    ConnectPrecheck precheck() {
        return precheck;
    }

    FailureLog failures() {
        return failures;
    }

    InboundMemory inboundMemory() {
        return inboundMemory;
    }

    OutboundMemory outboundMemory() {
        return outboundMemory;
    }

    Transport sockets() {
        return transport;
    }

    IoEventLoopGroup group() {
        return group;
    }

    /** Has the shards check the credentials of their clients again. */
    void reauthorize() {
        node().reauthorize();
    }

    ShardLoop loop(int shard) {
        return loops.get(shard);
    }

    /** The loop that a channel is registered with. */
    ShardLoop of(EventExecutor executor) {
        ShardLoop loop = byExecutor.get(executor);
        if (loop == null) {
            throw new IllegalStateException("not one of these loops: " + executor);
        }
        return loop;
    }

    /** Closes the remaining connections and stops the threads; false on timeout. */
    public boolean stop(Duration limit) {
        long millis = limit.toMillis();
        for (ShardLoop loop : loops) {
            if (!loop.executor().isShuttingDown()) {
                loop.executor().execute(loop::releaseBuffers);
            }
        }
        long quiet = counters.accepted() > counters.closed() ? QUIET_MILLIS : 0;
        return group.shutdownGracefully(quiet, millis, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(millis + 1_000);
    }
}
