package io.rotamq.core.migration;

import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.lifecycle.LostSubscriptions;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.request.Request;
import io.rotamq.core.migration.request.TransferQueue;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends sessions to new owners that request them. Owned by one shard.
 *
 * <p>A transfer is journalled before it is sent, and the session is kept until the reply. If no
 * reply comes, {@link SupersededCopies} finds out what became of it.
 */
final class OutboundTransfers {
    private static final long RETRY_MILLIS = 100;

    /** How long a transfer waits for a silent node. */
    private static final long TIMEOUT_MILLIS = 30_000;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final MessageForwarding forwarding;
    private final ShutdownHandover handover;
    private final SupersededCopies copies;
    private final TransferQueue queue;

    /** The number of unanswered transfers of each client. */
    private final Map<String, Integer> active = new HashMap<>();

    OutboundTransfers(
            MigrationRouter router,
            MigrationLoop loop,
            MigrationRouter.Participant shard,
            ReliableSender sender,
            MessageForwarding forwarding,
            ShutdownHandover handover,
            SupersededCopies copies) {
        this.router = router;
        this.loop = loop;
        this.sessions = shard.sessions();
        this.snapshots = shard.snapshots();
        this.copies = copies;
        this.sender = sender;
        this.forwarding = forwarding;
        this.handover = handover;
        this.queue = new TransferQueue(loop::execute);
    }

    boolean isIdle() {
        return active.isEmpty();
    }

    /**
     * Whether the client's session has left the directory for another node, which has not answered.
     */
    boolean isLeaving(String clientId) {
        return active.containsKey(clientId) || handover.isOffered(clientId);
    }

    /** Deals with a request for a copy that another node may have; false for any other. */
    boolean takeInDoubt(
            @Nullable SessionEntry entry, String from, Frame.Take take, Runnable retry) {
        if (take.will() == SessionFetcher.SEARCH && isLeaving(take.clientId())) {
            loop.schedule(RETRY_MILLIS, retry);
            return true;
        }
        if (entry == null || !forwarding.isRecorded(entry)) {
            return false;
        }
        if (take.will() == SessionFetcher.SEARCH
                && entry.migrationState() == MigrationState.OFFERED) {
            copies.doubt(entry, true);
            retry.run();
            return true;
        }
        if (entry.migrationState() != MigrationState.TRANSFERRED) {
            return false;
        }
        // A request that an earlier process has answered in part must end before the doubt can.
        boolean repeated =
                forwarding.transfers(entry).stream()
                        .anyMatch(each -> each.request() == take.id() && each.node().equals(from));
        if (copies.isUndecided(entry) && !repeated && !take.discard()) {
            loop.schedule(RETRY_MILLIS, retry);
        } else {
            deny(from, take);
        }
        return true;
    }

    void take(String from, Frame.Take take) {
        SessionEntry local = sessions.find(take.clientId());
        SessionEntry entry = withdraw(take);
        if (local != null && local.registration() instanceof Ownership ownership) {
            ownership.superseded(take);
        }
        if (entry == null) {
            deny(from, take);
            return;
        }
        forwarding.finish(forwarding.transfers(entry));
        entry.takePendingWill();
        boolean willDue = router.owners.dueWills().take(take.will());
        active.merge(take.clientId(), 1, Integer::sum);
        Request request = new Request(from, take.id());
        router.fetchRequests.promise(request, willDue);
        queue.add(
                request, entry.session().transfer().bytes(), new Transfer(entry, request, willDue));
    }

    /** Replies that there is no session here for the requester. */
    void deny(String from, Frame.Take take) {
        boolean willDue = router.owners.dueWills().take(take.will());
        Runnable reply =
                () -> {
                    router.fetchRequests.close(new Request(from, take.id()), willDue);
                    sender.sendOnce(from, Frame.Session.none(take.id(), willDue));
                };
        if (router.cluster.settings().replicated() && sessions.isEnding(take.clientId())) {
            loop.afterCommit(reply);
        } else {
            reply.run();
        }
    }

    /** A reply, which may be for another shard. */
    void answered(String from, Frame.Moved answer) {
        sender.answered(from, answer);
        queue.refused(new Request(from, answer.id()));
    }

    void dead(String peer) {
        queue.peerLost(peer);
    }

    /** Evicts the requested session; null if there is none, or the request ends it. */
    private @Nullable SessionEntry withdraw(Frame.Take take) {

        // The registry still named this node, so no successor has accepted an offer.
        SessionEntry offered = handover.cancel(take.clientId());
        if (offered != null) {
            if (!take.discard()) {
                return offered;
            }
            sessions.wills().publishPending(offered);
            sessions.endEvicted(offered);
            forwarding.finish(forwarding.transfers(offered));
            return null;
        }
        SessionEntry entry = sessions.find(take.clientId());
        if (entry == null) {
            return null;
        }
        if (take.discard()
                || entry.session().expiryInterval() == 0
                || LostSubscriptions.needsNewSession(entry)) {
            sessions.discard(entry);
            return null;
        }
        sessions.evict(entry);
        return entry;
    }

    private final class Transfer implements TransferQueue.Transfer {
        private final SessionEntry entry;
        private final Request request;
        private final boolean willDue;
        private boolean closed;

        Transfer(SessionEntry entry, Request request, boolean willDue) {
            this.entry = entry;
            this.request = request;
            this.willDue = willDue;
        }

        @Override
        public void begin(Runnable done) {
            begin(done, loop.now());
        }

        /** Sending to a silent node would only put the session in doubt. */
        private void begin(Runnable done, long since) {
            if (!router.peers.isSilent(request.node())) {
                SessionSnapshot snapshot = snapshots.snapshot(entry);
                entry.migrationState(MigrationState.TRANSFERRED);
                forwarding.recordTransfer(entry, request);
                loop.afterCommit(() -> send(snapshot, done));
            } else if (loop.now() - since < patience()) {
                loop.schedule(RETRY_MILLIS, () -> begin(done, since));
            } else {
                queue.peerLost(request.node());
                done.run();
                abandon();
            }
        }

        /** A node that asks without a registration may be about to renew it, as after a pause. */
        private long patience() {
            return router.peers.isLive(request.node())
                    ? TIMEOUT_MILLIS
                    : router.cluster.settings().takeoverWait();
        }

        @Override
        public void abandon() {
            close();
            copies.retain(entry);
        }

        private void send(SessionSnapshot snapshot, Runnable done) {
            forwarding.beatWhile(entry, () -> !closed);
            sender.ask(
                    request,
                    snapshot,
                    (items, last) -> new Frame.Session(request.id(), willDue, items, last),
                    answer -> {
                        if (answer.verdict() == Frame.Verdict.ACCEPTED) {
                            done.run();
                        } else {
                            // Refusals of the queued transfers may follow at once.
                            loop.schedule(RETRY_MILLIS, done);
                        }
                        end(answer);
                    });
        }

        private void close() {
            closed = true;
            router.fetchRequests.close(request, willDue);
            active.computeIfPresent(entry.clientId(), (_, count) -> count > 1 ? count - 1 : null);
        }

        private void end(Frame.Moved answer) {
            close();
            switch (answer.verdict()) {
                case ACCEPTED -> forwarding.accepted(entry, request, answer.revision());
                case NOT_OWNER -> forwarding.endAndForward(entry);
                default -> copies.doubt(entry, false);
            }
        }
    }
}
