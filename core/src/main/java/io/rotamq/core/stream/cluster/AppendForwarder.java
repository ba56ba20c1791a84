package io.rotamq.core.stream.cluster;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendFilter;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.AppendListeners;
import io.rotamq.core.stream.log.PartitionWriter;
import io.rotamq.core.stream.peer.CoalescedTask;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.AppendResult;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's records for one partition to its leader. A few batches are in flight, each
 * naming the one before it, and all are repeated to each new leader. That keeps the order and lets
 * the leader deduplicate by one number. Owned by the stream's shard.
 */
final class AppendForwarder implements PartitionWriter {
    /** Enough for several elections. */
    static final long TIMEOUT_MILLIS = 10_000;

    private static final long MIN_REFUSAL_MILLIS = 1_000;
    private static final long MAX_FILL_MILLIS = 1_000;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int RECORD_OVERHEAD = 24;

    /** Later records wait for a reply, so batches grow with the load. */
    private static final int MAX_IN_FLIGHT = 4;

    /** A partition may queue this much even if stalled ones have used up the node's budget. */
    private static final int MIN_QUEUED_BYTES = 64 << 10;

    private static final EventType REFUSED = EventType.warning("stream_append_refused");

    private final int partition;
    private final StreamPeers peers;
    private final Producer producer;
    private final EventLoop loop;
    private final LogSubject subject;
    private final CoalescedTask flush;
    private final Deque<PendingBatch> batches = new ArrayDeque<>();
    private @Nullable PendingBatch filling;
    private @Nullable StreamPeer sentTo;
    private long sentEpoch;

    /** How many of the first batches {@link #sentTo} has. */
    private int inFlight;

    /** 1 until that leader has said that it keeps the order of several. */
    private int window = 1;

    private long queuedBytes;
    private boolean closed;

    /** Why appends are refused; null if they are not. */
    private volatile @Nullable String refusal;

    private long refusedAt;

    private final class PendingBatch {
        final long sequence = producer.sequence().incrementAndGet();
        final long begun = loop.now();
        final List<byte[]> records = new ArrayList<>();
        final AppendListeners listeners = new AppendListeners();
        long bytes;
    }

    AppendForwarder(
            String stream, int partition, StreamPeers peers, Producer producer, EventLoop loop) {
        this.partition = partition;
        this.peers = peers;
        this.producer = producer;
        this.loop = loop;
        this.subject = LogSubject.of("stream", stream);
        this.flush = new CoalescedTask(loop, this::send);
    }

    @Override
    public void append(byte[] record, @Nullable AppendListener then) {
        String problem = refusal;
        if (problem == null
                && queuedBytes >= MIN_QUEUED_BYTES
                && producer.bytes().get() >= producer.maxBytes()) {
            problem = "too many messages await their commit";
            if (then != null) {
                refuse(problem);
            }
        }
        if (problem != null) {
            report(problem, then == null ? 1 : 0);
            if (then != null) {
                loop.execute(() -> then.appended(false));
            }
            return;
        }
        PendingBatch batch = filling;
        if (batch == null || batch.bytes >= MAX_BATCH_BYTES) {
            batch = new PendingBatch();
            filling = batch;
            batches.add(batch);
            flush.request();
        }
        int size = record.length + RECORD_OVERHEAD;
        batch.records.add(record);
        batch.bytes += size;
        charge(size);
        batch.listeners.add(then);
    }

    @Override
    public boolean isRefusing() {
        return refusal != null;
    }

    @Override
    public boolean isIdle() {
        return batches.isEmpty();
    }

    @Override
    public BooleanSupplier barrier() {
        long last = batches.isEmpty() ? 0 : batches.getLast().sequence;
        return () -> batches.isEmpty() || batches.element().sequence > last;
    }

    /** Sends the batches that the current leader lacks, as far as the window allows. */
    void send() {
        StreamPeer leader = peers.leader(partition);
        if (batches.isEmpty() || leader == null) {
            return;
        }
        if (!leader.equals(sentTo) || sentEpoch != peers.epoch(partition)) {
            sentTo = leader;
            sentEpoch = peers.epoch(partition);
            inFlight = 0;
            window = 1;
        }
        Iterator<PendingBatch> oldestFirst = batches.iterator();
        long previous = 0;
        for (int i = 0; i < window && oldestFirst.hasNext(); i++) {
            PendingBatch batch = oldestFirst.next();
            if (i == inFlight) {
                inFlight++;
                seal(batch);
                peers.send(
                        leader,
                        new Append(
                                partition,
                                producer.incarnation(),
                                batch.sequence,
                                batch.records,
                                previous,
                                batch.listeners.wantingPlacement()));
            }
            previous = batch.sequence;
        }
    }

    void receive(StreamPeer from, Appended reply) {
        if (!awaits(reply)) {
            return;
        }
        if (reply.result() == AppendResult.STORED) {
            while (awaits(reply)) {
                PendingBatch batch = finish();
                if (batch.sequence == reply.sequence()) {
                    reply.placed()
                            .forEach(
                                    each -> batch.listeners.placed(each.index(), each.placement()));
                }
                batch.listeners.stored(refusedOf(batch, reply));
            }
            if (from.equals(sentTo)) {
                window = reply.pipelined() ? MAX_IN_FLIGHT : 1;
            }
            send();
        } else if (reply.result() == AppendResult.DISK_FULL) {
            failAll("the disk of a replica is nearly full");
        } else if (from.equals(sentTo)) {
            sentTo = null;
        }
    }

    private static BitSet refusedOf(PendingBatch batch, Appended reply) {
        BitSet refused = new BitSet(0);
        for (long record : reply.refused()) {
            if (record / AppendFilter.MAX_RECORDS == batch.sequence) {
                refused.set((int) (record % AppendFilter.MAX_RECORDS));
            }
        }
        return refused;
    }

    private boolean awaits(Appended reply) {
        return !batches.isEmpty() && batches.element().sequence <= reply.sequence();
    }

    void tick(long now) {
        // Otherwise late records would share the deadline of much earlier ones.
        if (filling != null && now - filling.begun >= MAX_FILL_MILLIS) {
            filling = null;
        }
        if (!closed
                && batches.isEmpty()
                && peers.leader(partition) != null
                && now - refusedAt >= MIN_REFUSAL_MILLIS) {
            refusal = null;
        }
        if (!batches.isEmpty() && now - batches.element().begun >= TIMEOUT_MILLIS) {
            failAll(
                    "no leader committed within "
                            + TIMEOUT_MILLIS
                            + " ms; a majority of its replicas must be reachable");
        }
        send();
    }

    void close() {
        closed = true;
        failAll("the stream is closed");
    }

    void failAll(String problem) {
        refuse(problem);
        while (!batches.isEmpty()) {
            PendingBatch batch = finish();
            report(problem, batch.listeners.unawaited());
            batch.listeners.failed();
        }
    }

    /**
     * For a while, so that what a publisher has pipelined does not overtake its refused message.
     */
    private void refuse(String problem) {
        refusal = problem;
        refusedAt = loop.now();
    }

    private PendingBatch finish() {
        PendingBatch batch = batches.remove();
        seal(batch);
        inFlight = Math.max(0, inFlight - 1);
        charge(-batch.bytes);
        return batch;
    }

    private void seal(PendingBatch batch) {
        if (filling == batch) {
            filling = null;
        }
    }

    private void charge(long bytes) {
        queuedBytes += bytes;
        producer.bytes().addAndGet(bytes);
    }

    /** Records with a listener are counted when their publisher is refused. */
    private void report(String problem, int unawaited) {
        loop.meter().event(REFUSED, subject, "partition " + partition + ": " + problem);
        if (unawaited > 0) {
            loop.meter().dropWithoutLoss(DropReason.STORAGE, unawaited, subject, null);
        }
    }
}
