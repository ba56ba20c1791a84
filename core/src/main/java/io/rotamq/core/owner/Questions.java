package io.rotamq.core.owner;

import io.rotamq.core.link.Frame;
import java.util.HashMap;
import java.util.Map;

/**
 * Sessions that other nodes have asked this one for, and go on asking for until they have an
 * answer. Any thread.
 */
public final class Questions {
    private static final int REMEMBERED = 100_000;

    /**
     * What is said to a reminder; both guarded by this. What is open is bounded by the sessions
     * that are here or awaited.
     */
    private final Map<Request, Frame> open = new HashMap<>();

    private final Map<Request, Frame> closed = new Latest<>(REMEMBERED);

    /** Whether it comes for the first time; else the node is told how it stands. */
    public synchronized boolean isNew(Request request, OtherNodes others) {
        Frame answer = open.getOrDefault(request, closed.get(request));
        if (answer == null) {
            promise(request, false);
        } else {
            others.send(request.node(), answer);
        }
        return answer == null;
    }

    /** It will be answered; a will that is due need not wait for that. */
    public synchronized void promise(Request request, boolean willDue) {
        open.put(request, Frame.Session.later(request.id(), willDue));
    }

    /** Nothing more is sent for it. */
    public synchronized void close(Request request, boolean willDue) {
        open.remove(request);
        closed.put(request, Frame.Session.none(request.id(), willDue));
    }
}
