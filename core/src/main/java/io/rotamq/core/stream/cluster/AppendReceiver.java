package io.rotamq.core.stream.cluster;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.peer.PeerMessage.Append;
import io.rotamq.core.stream.peer.PeerMessage.AppendResult;
import io.rotamq.core.stream.peer.PeerMessage.Appended;
import io.rotamq.core.stream.peer.PeerMessage.Placed;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends one node's batches to a partition, each once and in order, without waiting for the commit
 * of the one before. The sequence of the latest is committed with it as a cursor, where the next
 * leader finds it. Owned by the stream's shard.
 */
final class AppendReceiver {
    private static final Log.Cursor NONE = new Log.Cursor(0, new long[0]);

    private final Partition partition;
    private final String cursorName;
    private final Deque<Received> waiting = new ArrayDeque<>();

    /** Of the last batch given to the partition; null if it has to be read from the log. */
    private Log.@Nullable Cursor latest;

    /** The appends, or the read, that the log has not answered. */
    private int pending;

    private int uncommitted;

    private record Received(Append batch, Consumer<Appended> reply, List<Placed> placed) {}

    AppendReceiver(Partition partition, String node) {
        this.partition = partition;
        this.cursorName = "producer-" + node;
    }

    void receive(Append batch, Consumer<Appended> reply) {
        uncommitted += batch.records().size();
        waiting.add(new Received(batch, reply, new ArrayList<>(0)));
        drain();
    }

    /** The records that have arrived and are not answered. */
    int uncommitted() {
        return uncommitted;
    }

    private void drain() {
        while (!waiting.isEmpty() && latest != null) {
            Append batch = waiting.element().batch();
            byte[] incarnation =
                    ByteBuffer.allocate(Long.BYTES).putLong(batch.incarnation()).array();
            long sequence = Arrays.equals(latest.state(), incarnation) ? latest.position() : 0;
            if (batch.previous() > sequence) {
                reply(waiting.remove(), AppendResult.RETRY, NONE);
            } else if (pending > 0 && partition.filterFor(batch.records()) != null) {
                return; // The next cursor must carry what the filter refuses of this one.
            } else if (batch.sequence() > sequence) {
                // The sender has the answers to all batches before one that names no previous.
                long[] refused = (batch.previous() == 0 ? NONE : latest).acknowledged();
                append(waiting.remove(), new Log.Cursor(batch.sequence(), refused, incarnation));
            } else if (pending == 0) {
                // A repeat, or a batch that its sender no longer waits for.
                reply(waiting.remove(), AppendResult.STORED, latest);
            } else {
                return;
            }
        }
        if (!waiting.isEmpty() && pending == 0) {
            readLatest();
        }
    }

    private void append(Received received, Log.Cursor cursor) {
        latest = cursor;
        pending++;
        for (int index : received.batch().wanted()) {
            partition
                    .placements()
                    .await(
                            received.batch().records().get(index),
                            placement -> received.placed().add(new Placed(index, placement)));
        }
        partition.append(
                received.batch().records(),
                cursorName,
                cursor,
                Callback.of(saved -> stored(received, saved), _ -> failed(received)));
    }

    private void stored(Received received, Log.Cursor saved) {
        if (pending == 1 && latest != null) {
            latest = saved;
        }
        answered(received, AppendResult.STORED, saved);
    }

    private void readLatest() {
        pending++;
        partition
                .log()
                .cursor(
                        cursorName,
                        Callback.of(
                                saved -> {
                                    pending--;
                                    latest = saved.orElse(NONE);
                                    drain();
                                },
                                _ -> failed(waiting.remove())));
    }

    private void failed(Received received) {
        latest = null;
        answered(
                received,
                partition.log().wasFull() ? AppendResult.DISK_FULL : AppendResult.RETRY,
                NONE);
    }

    private void answered(Received received, AppendResult result, Log.Cursor saved) {
        pending--;
        reply(received, result, saved);
        drain();
    }

    /** A filter takes one batch at a time, so its producers had better fill larger ones. */
    private void reply(Received received, AppendResult result, Log.Cursor saved) {
        Append batch = received.batch();
        uncommitted -= batch.records().size();
        batch.wanted().forEach(index -> partition.placements().forget(batch.records().get(index)));
        received.reply()
                .accept(
                        new Appended(
                                batch.partition(),
                                batch.sequence(),
                                result,
                                partition.filterFor(batch.records()) == null,
                                saved.acknowledged().length == 0
                                        ? List.of()
                                        : Arrays.stream(saved.acknowledged()).boxed().toList(),
                                received.placed()));
    }
}
