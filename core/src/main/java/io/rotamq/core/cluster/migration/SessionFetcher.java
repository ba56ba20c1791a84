package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.PendingAcquisitions.FetchMode;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fetches newly owned sessions from their previous owners, and decides on the wills in their
 * records. It waits for a slow node, but not for a silent or unreachable one. Owned by the shard of
 * the connecting client.
 */
final class SessionFetcher {

    /**
     * Sent in place of a will's fingerprint, which is always odd: a node that presumed the owner
     * dead has taken the will from the record.
     */
    static final long WILL_PUBLISHED = 6;

    /** The delay between attempts to send the request. */
    private static final long RETRY_MILLIS = 20;

    /** How long a broken link may take to come back. */
    private static final long RECONNECT_MILLIS = 300;

    /** The interval of liveness checks and of repeated requests. */
    private static final long POLL_MILLIS = 100;

    private static final long REMIND = 500;

    /** The longest wait for a session whose owner has accepted the request. */
    private static final long MAXIMUM_WAIT_MILLIS = 300_000;

    private final MigrationLoop loop;
    private final PeerView others;
    private final ReliableSender sender;
    private final TransferReplies replies;
    private final long timeout;
    private final Map<Request, Fetch> open = new LinkedHashMap<>();

    /**
     * @param timeout milliseconds for which a node may be silent
     */
    SessionFetcher(
            MigrationLoop loop,
            PeerView others,
            ReliableSender sender,
            TransferReplies replies,
            long timeout) {
        this.loop = loop;
        this.others = others;
        this.sender = sender;
        this.replies = replies;
        this.timeout = timeout;
    }

    /** Receives the outcome, once. */
    interface Found {
        /**
         * Called after the will has been handled.
         *
         * @param snapshot null if no session is available; otherwise the request must be answered
         *     with a verdict
         */
        void found(Request request, @Nullable SessionSnapshot snapshot);
    }

    /**
     * Requests a session from the node that its previous record names.
     *
     * @param failed runs instead of {@code found} if that node has a stored session, and does not
     *     answer
     */
    void take(
            String clientId,
            OwnerRecord before,
            Ownership ownership,
            FetchMode mode,
            Found found,
            Runnable failed) {
        boolean offline = mode == FetchMode.OFFLINE;
        Frame.SessionRequest takeFrame =
                new Frame.SessionRequest(
                        loop.request(),
                        clientId,
                        ownership.epoch(),
                        mode == FetchMode.CLEAN,
                        offline ? OutboundTransfers.KEEP_WILL : recordedWill(before));
        Fetch fetch =
                new Fetch(
                        offline ? before.with(before.expiry(), null) : before,
                        ownership,
                        takeFrame,
                        found,
                        ownership.isProvisional() ? failed : null);
        open.put(fetch.request, fetch);
        fetch.look();
    }

    private static long recordedWill(OwnerRecord before) {
        return before.isWillPublished() ? WILL_PUBLISHED : before.willFingerprint();
    }

    /** Whether a request says which will the owner had last recorded, if any. */
    static boolean showsRecordedWill(Frame.SessionRequest take) {
        return take.will() == 0 || (take.will() & 1) == 1;
    }

    /** Handles a chunk of a requested session. */
    void received(String from, Frame.Session chunk) {
        Request request = new Request(from, chunk.id());

        Fetch fetch = open.get(request);
        if (fetch != null) {
            fetch.add(chunk);
        } else if (chunk.last()
                && !chunk.items().isEmpty()
                && !replies.repeat(request, true, sender)) {
            // The request came from an earlier process of this node.
            sender.sendOnce(from, new Frame.Moved(chunk.id(), Frame.Verdict.GONE, 0));
        }
    }

    /**
     * Gives up the requests to a node that has lost its registration. A watch that lags may report
     * a loss from before the claim, and the node may be back since. Such a request goes on, unless
     * it is for a stored session, whose client only has to connect again.
     *
     * @param revision the latest that is known to precede the loss
     */
    void peerLost(String node, long revision) {
        open.values().stream()
                .filter(each -> each.request.node().equals(node))
                .filter(each -> each.failed != null || each.takeFrame.epoch() <= revision)
                .toList()
                .forEach(Fetch::giveUp);
    }

    private final class Fetch {
        private final OwnerRecord before;
        private final Ownership ownership;
        private final Frame.SessionRequest takeFrame;
        private final Found found;

        /** Null unless the node has a stored session. */
        private final @Nullable Runnable failed;

        private final long process;
        private final Request request;
        private final long begun = loop.now();
        private final List<SnapshotItems.Item> items = new ArrayList<>();
        private @Nullable Timer timer;
        private long looked = begun;

        /** When the node was last known to be alive. */
        private long alive = begun;

        /** When it last sent a frame about this session. */
        private long answered = begun;

        private boolean requested;
        private boolean promised;
        private boolean willPublished;
        private long askAgain = begun;

        Fetch(
                OwnerRecord before,
                Ownership ownership,
                Frame.SessionRequest takeFrame,
                Found found,
                @Nullable Runnable failed) {
            this.failed = failed;
            this.process = others.process(before.holder());
            this.before = before;
            this.ownership = ownership;
            this.takeFrame = takeFrame;
            this.found = found;
            this.request = new Request(before.holder(), takeFrame.id());
        }

        void look() {
            long now = loop.now();
            if (failed != null && others.process(request.node()) != process) {
                // Chunks from two processes would not form one snapshot.
                giveUp();
                return;
            }
            observe(now);
            if (now >= askAgain) {
                ask(now);
            }
            long left = alive + toleratedSilence() - now;
            if (left <= 0
                    || now - answered >= Math.max(timeout, ReliableSender.TIMEOUT_MILLIS)
                    || now - begun >= MAXIMUM_WAIT_MILLIS) {
                giveUp();
            } else {
                timer =
                        loop.schedule(
                                Math.min(left, requested ? POLL_MILLIS : RETRY_MILLIS), this::look);
            }
        }

        private void observe(long now) {
            String node = request.node();
            if (now - looked > POLL_MILLIS + timeout / 2) {
                // This node was paused, not the peer.
                alive = now;
            } else if (failed != null && (promised || others.isReachable(node))) {
                alive = now - Math.min(now - alive, others.silence(node));
            }
            looked = now;
        }

        private void ask(long now) {
            if (others.send(
                    request.node(), requested ? new Frame.RepeatedRequest(takeFrame) : takeFrame)) {
                if (!requested) {
                    alive = Math.max(alive, now + RECONNECT_MILLIS - timeout);
                }
                requested = true;
                askAgain = now + REMIND;
            }
        }

        /** The tolerated silence, in milliseconds. */
        private long toleratedSilence() {
            String node = request.node();
            boolean soon =
                    others.isReachable(node)
                            || others.isExpected(node)
                            || others.silence(node) < timeout
                            || !others.hasApplied(takeFrame.epoch());
            if (requested || soon) {
                return timeout;
            }
            return others.isLive(node) ? RECONNECT_MILLIS : 0;
        }

        void add(Frame.Session chunk) {
            boolean knows = others.process(request.node()) == before.incarnation();
            if (knows && chunk.willDue()) {
                publishWill();
            }
            // A mere promise may precede the node's decision, so the will stays claimed.
            if (knows && (chunk.willDue() || !chunk.items().isEmpty())) {
                ownership.wills().previousDecided();
            }
            promised = true;
            answered = loop.now();
            if (failed != null || !chunk.items().isEmpty()) {
                alive = answered;
            }
            items.addAll(chunk.items());
            boolean none = chunk.last() && chunk.items().isEmpty();
            SessionSnapshot snapshot = chunk.last() && !none ? SessionSnapshot.read(items) : null;
            if (snapshot == null && !none) {
                // More chunks follow; those lost with a broken link are resent.
                return;
            }
            if (snapshot != null) {
                replies.begin(request);
            }
            end(!knows && before.isWillDue(takeFrame.discard()));
            found.found(request, snapshot);
        }

        /** The node does not answer. The client goes on only if it has no stored session there. */
        void giveUp() {
            replies.refuse(request, sender);
            end(before.isWillDue(takeFrame.discard()));
            if (failed == null) {
                found.found(request, null);
            } else {
                failed.run();
            }
        }

        private void end(boolean willDue) {
            open.remove(request);
            if (timer != null) {
                timer.cancel();
            }
            if (willDue) {
                publishWill();
            }
            ownership.wills().previousDecided();
        }

        private void publishWill() {
            Will will = before.will();
            if (will != null && !willPublished) {
                willPublished = true;
                ownership.wills().publishPrevious(will);
            }
        }
    }
}
