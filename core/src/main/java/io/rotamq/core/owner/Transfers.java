package io.rotamq.core.owner;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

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
    public void add(String to, long bytes, Transfer transfer) {
        if (bytes <= SMALL) {
            transfer.begin(() -> {});
            return;
        }
        Line line = lines.computeIfAbsent(to, _ -> new Line());
        line.waiting.add(new Turn(bytes, transfer));
        line.advance();
    }

    /** The process that asked is gone. */
    public void dead(String node) {
        Line line = lines.remove(node);
        while (line != null && !line.waiting.isEmpty()) {
            line.waiting.remove().transfer().abandon();
        }
    }

    private final class Line {
        private final Deque<Turn> waiting = new ArrayDeque<>();
        private long underWay;

        void advance() {
            while (underWay < WINDOW && !waiting.isEmpty()) {
                Turn next = waiting.remove();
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
