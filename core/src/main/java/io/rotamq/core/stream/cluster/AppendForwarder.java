package io.rotamq.core.stream.cluster;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PartitionWriter;
import io.rotamq.core.stream.peer.CoalescedTask;
import io.rotamq.core.stream.peer.Peer;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.AppendResult;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's records for one partition to its leader. One batch is in flight at a time, and
 * is repeated to each new leader, which keeps the order and lets the leader deduplicate by one
 * number. Owned by the stream's shard.
 */
final class AppendForwarder implements PartitionWriter {
    /** Enough for several elections. */
    static final long TIMEOUT_MILLIS = 10_000;

    private static final long MIN_REFUSAL_MILLIS = 1_000;
    private static final long MAX_FILL_MILLIS = 1_000;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int RECORD_OVERHEAD = 24;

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
    private @Nullable Peer sentTo;
    private long sentEpoch;
    private long queuedBytes;
    private boolean closed;

    /** Why appends are refused; null if they are not. */
    private volatile @Nullable String refusal;

    private long refusedAt;

    private final class PendingBatch {
        final long sequence = producer.sequence().incrementAndGet();
        final long begun = loop.now();
        final List<byte[]> records = new ArrayList<>();
        final List<AppendListener> listeners = new ArrayList<>();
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
        if (then != null) {
            batch.listeners.add(then);
        }
    }

    @Override
    public boolean isRefusing() {
        return refusal != null;
    }

    @Override
    public boolean isIdle() {
        return batches.isEmpty();
    }

    /** Sends the oldest batch unless the current leader has it. */
    void send() {

        PendingBatch batch = batches.peek();
        Peer leader = peers.leader(partition);
        if (batch == null
                || leader == null
                || (leader.equals(sentTo) && sentEpoch == peers.epoch(partition))) {
            return;
        }
        seal(batch);
        sentTo = leader;
        sentEpoch = peers.epoch(partition);
        peers.send(
                leader,
                new Append(partition, producer.incarnation(), batch.sequence, batch.records));
    }

    void receive(Peer from, Appended reply) {
        if (batches.isEmpty() || batches.element().sequence != reply.sequence()) {
            return;
        }
        if (reply.result() == AppendResult.STORED) {
            finish(null);
            send();
        } else if (reply.result() == AppendResult.DISK_FULL) {
            failAll("the disk of a replica is nearly full");
        } else if (from.equals(sentTo)) {
            sentTo = null;
        }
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

    private void failAll(String problem) {
        refuse(problem);
        while (!batches.isEmpty()) {
            finish(problem);
        }
    }

    /**
     * For a while, so that what a publisher has pipelined does not overtake its refused message.
     */
    private void refuse(String problem) {
        refusal = problem;
        refusedAt = loop.now();
    }

    private void finish(@Nullable String problem) {
        PendingBatch batch = batches.remove();
        seal(batch);
        sentTo = null;
        charge(-batch.bytes);
        if (problem != null) {
            report(problem, batch.records.size() - batch.listeners.size());
        }
        batch.listeners.forEach(each -> each.appended(problem == null));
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
