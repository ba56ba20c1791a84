package io.rotamq.core.owner;

import io.rotamq.core.link.Frame;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What this node made of luggage that others sent, which they repeat until they hear it. Any
 * thread: a session may change its shard between two repeats.
 */
public final class Verdicts {
    private static final int REMEMBERED = 100_000;

    /** Both guarded by this. */
    private final Set<Request> open = new HashSet<>();

    private final Map<Request, Frame.Moved> given = new Latest<>(REMEMBERED);

    /** It is all here, and will be answered. */
    public synchronized void begin(Request request) {
        open.add(request);
    }

    public synchronized void give(String to, Frame.Moved verdict, Courier courier) {
        Request request = new Request(to, verdict.id());
        open.remove(request);
        given.put(request, verdict);
        courier.tell(to, verdict);
    }

    /** It is certain that nothing of it is taken. */
    public void refuse(Request request, Courier courier) {
        give(request.node(), new Frame.Moved(request.id(), Frame.Verdict.NOT_OWNER, 0), courier);
    }

    /** Whether it was here before; then its last piece is answered as it was. */
    public synchronized boolean repeat(Request request, boolean last, Courier courier) {
        Frame.Moved verdict = given.get(request);
        if (verdict != null && last) {
            courier.tell(request.node(), verdict);
        }
        return verdict != null || open.contains(request);
    }
}
