package io.rotamq.core.owner;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Lets large sessions go to a node one after the other: all at once they would fill the link, be in
 * memory twice, and all be in doubt after a crash. Owned by a shard.
 */
public final class Transfers {
    /** Bytes under way to one node from which on the next session waits. */
    private static final long WINDOW = 4L << 20;

    /** A session with no more bytes waits for none. */
    private static final long SMALL = 16L << 10;

    private final Loop loop;
    private final Map<String, Line> lines = new HashMap<>();

    public Transfers(Loop loop) {
        this.loop = loop;
    }

    /** Sends a session. */
    public interface Transfer {
        /** It is its turn, until it runs {@code done}. */
        void begin(Runnable done);

        /** Its turn never comes. */
        void abandon();
    }

    private record Turn(long bytes, Transfer transfer) {}

    /** Begins a transfer of about so many bytes, now or when there is room. */
    public void add(Request request, long bytes, Transfer transfer) {
        if (bytes <= SMALL) {
            transfer.begin(() -> {});
            return;
        }
        Line line = lines.computeIfAbsent(request.node(), _ -> new Line());
        line.waiting.put(request, new Turn(bytes, transfer));
        line.advance();
    }

    /** The node has gone on without a session, which may wait here. */
    public void refused(Request request) {
        Line line = lines.get(request.node());
        Turn turn = line == null ? null : line.waiting.remove(request);
        if (turn != null) {
            turn.transfer().abandon();
        }
    }

    /** The process that asked is gone, or given up. */
    public void dead(String node) {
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
