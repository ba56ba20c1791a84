package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.publish.index.BoundedMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Caches the replies to transfers, which senders repeat until answered. Any thread: a session may
 * change its shard between two repeats.
 */
final class TransferReplies {
    private static final int REMEMBERED = 100_000;

    /** Both guarded by this. */
    private final Set<Request> open = new HashSet<>();

    private final Map<Request, Frame.Moved> given = new BoundedMap<>(REMEMBERED);

    /** The transfer is complete, and its reply is pending. */
    synchronized void begin(Request request) {
        open.add(request);
    }

    synchronized void give(String to, Frame.Moved verdict, ReliableSender sender) {
        Request request = new Request(to, verdict.id());
        open.remove(request);
        given.put(request, verdict);
        sender.sendOnce(to, verdict);
    }

    /** Refuses a transfer of which nothing has been accepted. */
    void refuse(Request request, ReliableSender sender) {
        give(request.node(), new Frame.Moved(request.id(), Frame.Verdict.NOT_OWNER, 0), sender);
    }

    /** Whether the transfer is a repeat; its last chunk then gets the cached reply. */
    synchronized boolean repeat(Request request, boolean last, ReliableSender sender) {
        Frame.Moved verdict = given.get(request);
        if (verdict != null && last) {
            sender.sendOnce(request.node(), verdict);
        }
        return verdict != null || open.contains(request);
    }
}
