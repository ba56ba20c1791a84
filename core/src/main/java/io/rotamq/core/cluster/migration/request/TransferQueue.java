package io.rotamq.core.cluster.migration.request;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Sends large sessions to a node one at a time: all at once they would fill the link, double their
 * memory and all be in doubt after a crash. Owned by a shard.
 */
public final class TransferQueue {
    /** With this many bytes in flight to one node, the next session waits. */
    private static final long WINDOW = 4L << 20;

    /** Sessions up to this size are sent without waiting. */
    private static final long SMALL = 16L << 10;

    private final Consumer<Runnable> loop;
    private final Map<String, PeerQueue> lines = new HashMap<>();

    public TransferQueue(Consumer<Runnable> loop) {
        this.loop = loop;
    }

    /** Sends a session. */
    public interface Transfer {
        /** Starts the transfer, which must run {@code done} when it ends. */
        void begin(Runnable done);

        /** The transfer is cancelled before it started. */
        void abandon();
    }

    private record Turn(long bytes, Transfer transfer) {}

    /** Starts a transfer of about this many bytes, now or when the window has room. */
    public void add(Request request, long bytes, Transfer transfer) {
        if (bytes <= SMALL) {
            transfer.begin(() -> {});
            return;
        }
        PeerQueue queue = lines.computeIfAbsent(request.node(), _ -> new PeerQueue());
        queue.waiting.put(request, new Turn(bytes, transfer));
        queue.advance();
    }

    /** The node has continued without the session, so its queued transfer is cancelled. */
    public void refused(Request request) {
        PeerQueue queue = lines.get(request.node());
        Turn turn = queue == null ? null : queue.waiting.remove(request);
        if (turn != null) {
            turn.transfer().abandon();
        }
    }

    /** Cancels the transfers to a process that is gone or has timed out. */
    public void peerLost(String node) {
        PeerQueue queue = lines.remove(node);
        while (queue != null && !queue.waiting.isEmpty()) {
            queue.next().transfer().abandon();
        }
    }

    private final class PeerQueue {
        private final SequencedMap<Request, Turn> waiting = new LinkedHashMap<>();
        private long inFlight;

        Turn next() {
            return waiting.pollFirstEntry().getValue();
        }

        void advance() {
            while (inFlight < WINDOW && !waiting.isEmpty()) {
                Turn next = next();
                inFlight += next.bytes();
                next.transfer().begin(() -> end(next));
            }
        }

        private void end(Turn turn) {
            inFlight -= turn.bytes();
            loop.accept(this::advance);
        }
    }
}
