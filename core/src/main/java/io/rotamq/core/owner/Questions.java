package io.rotamq.core.owner;

import io.rotamq.core.link.Frame;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Sessions that other nodes have asked this one for, and go on asking for until they have an
 * answer. Any thread.
 */
public final class Questions {
    private static final int REMEMBERED = 100_000;

    /** Both guarded by this. What is open is bounded by the sessions that are here or awaited. */
    private final Set<Request> open = new HashSet<>();

    private final Map<Request, Boolean> willsDue = new Latest<>(REMEMBERED);

    /**
     * Whether it comes for the first time; if it is closed, the node is told that nothing comes.
     */
    public synchronized boolean isNew(Request request, OtherNodes others) {
        Boolean willDue = willsDue.get(request);
        if (willDue == null) {
            return open.add(request);
        }
        others.send(request.node(), Frame.Session.none(request.id(), willDue));
        return false;
    }

    /** Nothing more is sent for it. */
    public synchronized void close(Request request, boolean willDue) {
        open.remove(request);
        willsDue.put(request, willDue);
    }
}
