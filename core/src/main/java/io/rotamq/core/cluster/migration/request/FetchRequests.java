package io.rotamq.core.cluster.migration.request;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.publish.index.BoundedMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** Deduplicates other nodes' requests for sessions, which repeat until answered. Any thread. */
public final class FetchRequests {
    private static final int REMEMBERED = 100_000;

    /**
     * The replies to repeated requests; both guarded by this. Open ones are bounded by the local
     * sessions.
     */
    private final Map<Request, Frame> open = new HashMap<>();

    private final Map<Request, Frame> closed = new BoundedMap<>(REMEMBERED);

    private final Map<Request, Boolean> abandoned = new BoundedMap<>(REMEMBERED);

    /** False for a repeat, which is answered with the request's status. */
    public synchronized boolean isNew(Request request, BiConsumer<String, Frame> send) {
        if (abandoned.containsKey(request)) {
            return false;
        }
        Frame answer = open.getOrDefault(request, closed.get(request));
        if (answer == null) {
            promise(request, false);
        } else {
            send.accept(request.node(), answer);
        }
        return answer == null;
    }

    /** Marks the request as accepted. A due will is reported without waiting for the session. */
    public synchronized void promise(Request request, boolean willDue) {
        open.put(request, Frame.Session.later(request.id(), willDue));
    }

    /** Marks the request as complete. */
    public synchronized void close(Request request, boolean willDue) {
        open.remove(request);
        closed.put(request, Frame.Session.none(request.id(), willDue));
    }

    /** Repeats get no reply: "no session" would be wrong if the transfer was lost. */
    public synchronized void abandon(Request request) {
        open.remove(request);
        abandoned.put(request, true);
    }
}
