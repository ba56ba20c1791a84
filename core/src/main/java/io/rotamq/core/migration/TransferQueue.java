package io.rotamq.core.migration;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Sends large sessions to a node one at a time: all at once they would fill the link, double their
 * memory and all be in doubt after a crash. Owned by a shard.
 */
final class TransferQueue {
    /** Bytes under way to one node from which on the next session waits. */
    private static final long WINDOW = 4L << 20;

    /** A session with no more bytes waits for none. */
    private static final long SMALL = 16L << 10;

    private final MigrationLoop loop;
    private final Map<String, Line> lines = new HashMap<>();

    TransferQueue(MigrationLoop loop) {
        this.loop = loop;
    }

    /** Sends a session. */
    interface Transfer {
        /** It is its turn, until it runs {@code done}. */
        void begin(Runnable done);

        /** Its turn never comes. */
        void abandon();
    }

    private record Turn(long bytes, Transfer transfer) {}

    /** Begins a transfer of about so many bytes, now or when there is room. */
    void add(Request request, long bytes, Transfer transfer) {
        if (bytes <= SMALL) {
            transfer.begin(() -> {});
            return;
        }
        Line line = lines.computeIfAbsent(request.node(), _ -> new Line());
        line.waiting.put(request, new Turn(bytes, transfer));
        line.advance();
    }

    /** The node has gone on without a session, which may wait here. */
    void refused(Request request) {
        Line line = lines.get(request.node());
        Turn turn = line == null ? null : line.waiting.remove(request);
        if (turn != null) {
            turn.transfer().abandon();
        }
    }

    /** The process that asked is gone, or given up. */
    void peerLost(String node) {
        Line line = lines.remove(node);
        while (line != null && !line.waiting.isEmpty()) {
            line.next().transfer().abandon();
        }
    }

    private final class Line {
        private final SequencedMap<Request, Turn> waiting = new LinkedHashMap<>();
        private long underWay;

        Turn next() {
            return waiting.pollFirstEntry().getValue();
        }

        void advance() {
            while (underWay < WINDOW && !waiting.isEmpty()) {
                Turn next = next();
                underWay += next.bytes();
                next.transfer().begin(() -> end(next));
            }
        }

        private void end(Turn turn) {
            underWay -= turn.bytes();
            loop.execute(this::advance);
        }
    }
}
