package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SnapshotItems;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Retries session frames while the link is full or down. Owned by a shard. */
final class ReliableSender {
    /** The most bytes of a session in one frame. */
    private static final int CHUNK_BYTES = 256 * 1_024;

    /** The last chunk is the one that is repeated, so it is kept small. */
    private static final int LAST_CHUNK_BYTES = 4 * 1_024;

    /** How long to keep retrying after the last chunk that was sent for the first time. */
    static final long TIMEOUT_MILLIS = 30_000;

    /** The initial and the maximum delay before a request is repeated. */
    private static final long REPEAT_MILLIS = 500;

    private static final long SLOWEST = 4_000;

    /** The delay before retrying a link that accepted nothing. */
    private static final long RETRY_MILLIS = 20;

    private final MigrationLoop loop;
    private final PeerView others;
    private final Map<Request, Transmission> open = new LinkedHashMap<>();

    ReliableSender(MigrationLoop loop, PeerView others) {
        this.loop = loop;
        this.others = others;
    }

    /** Builds the frame for one chunk. */
    interface Framing {
        Frame wrap(List<SnapshotItems.Item> items, boolean last);
    }

    /** Sends a frame once, as soon as the link accepts it. */
    void sendOnce(String to, Frame frame) {
        sendOnce(to, frame, loop.now() + SLOWEST);
    }

    private void sendOnce(String to, Frame frame, long deadline) {
        if (!others.send(to, frame) && loop.now() < deadline) {
            loop.schedule(RETRY_MILLIS, () -> sendOnce(to, frame, deadline));
        }
    }

    /**
     * Sends a snapshot in chunks, and retries until the node reports the outcome.
     *
     * @param answered called once; with {@link Frame.Verdict#GONE} if the outcome will never be
     *     known
     */
    void ask(
            Request request,
            SessionSnapshot snapshot,
            Framing framing,
            Consumer<Frame.Moved> answered) {
        ask(request, frames(snapshot, framing), answered);
    }

    /**
     * The same for any frames. The last one is repeated; all are resent only after a broken link.
     */
    void ask(Request request, List<Frame> frames, Consumer<Frame.Moved> answered) {
        Transmission transmission = new Transmission(request, frames, answered);
        open.put(request, transmission);
        transmission.send();
    }

    /** Handles an answer, which may be for another shard. */
    void answered(String from, Frame.Moved answer) {
        Transmission transmission = end(new Request(from, answer.id()));
        if (transmission != null) {
            transmission.answered.accept(answer);
        }
    }

    /** Fails the requests to a node that has lost its registration. */
    void peerLost(String node) {
        open.keySet().stream()
                .filter(each -> each.node().equals(node))
                .toList()
                .forEach(this::giveUp);
    }

    private void giveUp(Request request) {
        answered(request.node(), new Frame.Moved(request.id(), Frame.Verdict.GONE, 0));
    }

    private @Nullable Transmission end(Request request) {
        Transmission transmission = open.remove(request);
        if (transmission != null && transmission.timer != null) {
            transmission.timer.cancel();
        }
        return transmission;
    }

    private final class Transmission {
        private final Request request;
        private final List<Frame> frames;
        private final Consumer<Frame.Moved> answered;
        private long deadline = loop.now() + TIMEOUT_MILLIS;
        private long pause = REPEAT_MILLIS;
        private long stream;
        private int next;
        private int furthest;
        private @Nullable Timer timer;

        Transmission(Request request, List<Frame> frames, Consumer<Frame.Moved> answered) {
            this.request = request;
            this.frames = frames;
            this.answered = answered;
        }

        void send() {
            if (loop.now() >= deadline) {
                giveUp(request);
                return;
            }
            long present = others.stream(request.node());
            if (present != stream) {
                stream = present;
                next = 0;
            }
            while (next < frames.size() && others.send(request.node(), frames.get(next))) {
                next++;
            }
            if (next > furthest) {
                furthest = next;
                deadline = loop.now() + TIMEOUT_MILLIS;
            }
            if (next < frames.size()) {
                timer = loop.schedule(RETRY_MILLIS, this::send);
                return;
            }
            next--;
            timer = loop.schedule(pause, this::send);
            pause = Math.min(SLOWEST, 2 * pause);
        }
    }

    private static List<Frame> frames(SessionSnapshot snapshot, Framing framing) {
        List<Frame> frames = new ArrayList<>();
        List<SnapshotItems.Item> chunk = new ArrayList<>();
        int size = 0;
        List<SnapshotItems.Item> items = snapshot.items();
        int left = items.size();
        for (SnapshotItems.Item item : items) {
            if (size >= (--left > 0 ? CHUNK_BYTES : LAST_CHUNK_BYTES)) {
                frames.add(framing.wrap(chunk, false));
                chunk = new ArrayList<>();
                size = 0;
            }
            chunk.add(item);
            size += item.size();
        }
        frames.add(framing.wrap(chunk, true));
        return frames;
    }

    /** Sends an unsolicited transfer until it is answered. */
    void push(Request request, SessionSnapshot content, Consumer<Frame.Moved> answered) {
        String clientId = content.session().clientId();
        ask(
                request,
                content,
                (items, last) -> new Frame.Handover(request.id(), clientId, items, last),
                answered);
    }
}
