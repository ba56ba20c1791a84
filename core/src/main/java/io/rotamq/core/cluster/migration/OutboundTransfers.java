package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.adoption.AdoptionMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.cluster.migration.request.TransferQueue;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Sends sessions to their new owners. Owned by one shard.
 *
 * <p>The new owner's record names this node as the source. Both nodes store a frozen copy, and the
 * write that removes the source from the record commits the migration. Whichever of them crashes,
 * {@link OwnershipReconciler} resumes the one copy that the record names.
 */
final class OutboundTransfers {
    /**
     * Sent in place of a will's fingerprint, which is always odd: no client is connecting, so the
     * will migrates too.
     */
    static final long KEEP_WILL = 2;

    /** Leaves room on the link and in the registry for clients that are reconnecting. */
    private static final int MAXIMUM_OFFERS = 512;

    private static final long OFFER_MILLIS = 1_000;

    /** After one refusal, those of the queued transfers may follow within this time. */
    private static final long REFUSAL_MILLIS = 100;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final MessageForwarding forwarding;
    private final TransferQueue queue;
    private final Set<SessionEntry> offered = new HashSet<>();
    private Iterator<SessionEntry> candidates = Collections.emptyIterator();

    OutboundTransfers(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            SessionSnapshots snapshots,
            ReliableSender sender,
            MessageForwarding forwarding) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.snapshots = snapshots;
        this.sender = sender;
        this.forwarding = forwarding;
        this.queue = new TransferQueue(loop::execute);
    }

    /** Whether the request belongs to the migration that the registry shows. */
    boolean isCurrent(String from, Frame.SessionRequest take) {
        SessionOwners.Known owner = router.owners.owner(take.clientId());
        SessionOwners.Move move = owner == null ? null : owner.move();
        return owner != null
                && move != null
                && owner.node().equals(from)
                && move.source().equals(router.peers.self())
                && take.epoch() > move.after();
    }

    void send(SessionEntry entry, String from, Frame.SessionRequest take) {
        entry.superseded(true);
        sessions.suspend(entry);
        if (entry.registration() instanceof Ownership ownership) {
            ownership.superseded(take);
        }
        if (take.will() != KEEP_WILL) {
            entry.takePendingWill();
        }
        freeze(entry);
        Request request = new Request(from, take.id());
        boolean willDue = router.owners.dueWills().take(take.will());
        router.fetchRequests.promise(request, willDue);
        queue.add(
                request,
                entry.session().transfer().bytes(),
                new TransferQueue.Transfer() {
                    @Override
                    public void begin(Runnable done) {
                        Runnable end =
                                () -> {
                                    abandon();
                                    done.run();
                                };
                        if (isFrozen(entry) && isCurrent(from, take)) {
                            transmit(entry, request, willDue, end);
                        } else {
                            end.run();
                        }
                    }

                    @Override
                    public void abandon() {
                        router.fetchRequests.abandon(request);
                    }
                });
    }

    private void transmit(SessionEntry entry, Request request, boolean willDue, Runnable done) {
        SessionSnapshot snapshot = snapshots.snapshot(entry);
        if (entry.snapshots() == SessionEntry.Snapshots.NONE) {
            forwarding.awaitCommit(entry);
        }
        entry.snapshots(
                entry.snapshots() == SessionEntry.Snapshots.NONE
                        ? SessionEntry.Snapshots.LATEST
                        : SessionEntry.Snapshots.UNKNOWN);
        loop.afterCommit(
                entry,
                () ->
                        sender.ask(
                                request,
                                snapshot,
                                (items, last) ->
                                        new Frame.Session(request.id(), willDue, items, last),
                                answer -> {
                                    if (answer.verdict() == Frame.Verdict.ACCEPTED) {
                                        done.run();
                                    } else {
                                        loop.schedule(REFUSAL_MILLIS, done);
                                    }
                                }));
    }

    private static void freeze(SessionEntry entry) {
        entry.migrationState(MigrationState.OFFERED);
        entry.session().transfer().freeze();
    }

    private boolean isFrozen(SessionEntry entry) {
        return entry.migrationState() == MigrationState.OFFERED
                && entry.equals(sessions.find(entry.clientId()));
    }

    /** Asks other nodes to fetch more of a stopping node's sessions; true once none is left. */
    boolean handOver(Predicate<SessionEntry> isReady) {
        offered.removeIf(entry -> !isFrozen(entry));
        if (!candidates.hasNext()) {
            candidates = sessions.all().iterator();
        }
        while (candidates.hasNext() && offered.size() < MAXIMUM_OFFERS) {
            SessionEntry entry = candidates.next();
            if (entry.equals(sessions.find(entry.clientId()))
                    && isReady.test(entry)
                    && offered.add(entry)) {
                sessions.suspend(entry);
                freeze(entry);
                loop.afterCommit(() -> offer(entry, 0));
            }
        }
        return sessions.size() == 0;
    }

    private void offer(SessionEntry entry, int attempt) {
        if (!isFrozen(entry)) {
            return;
        }
        List<String> successors = router.cluster.membership().successors();
        if (!successors.isEmpty() && !entry.isSuperseded()) {
            int preferred = successors.indexOf(RendezvousHash.owner(entry.clientId(), successors));
            new AdoptionMessage(AdoptionMessage.FETCH_SESSION, 0, entry.clientId())
                    .send(
                            router.cluster.channels(),
                            successors.get((preferred + attempt) % successors.size()));
        }
        loop.schedule(OFFER_MILLIS, () -> offer(entry, attempt + 1));
    }

    /** Replies that there is no session here for the requester. */
    void deny(String from, Frame.SessionRequest take) {
        boolean willDue = router.owners.dueWills().take(take.will());
        Runnable reply =
                () -> {
                    router.fetchRequests.close(new Request(from, take.id()), willDue);
                    sender.sendOnce(from, Frame.Session.none(take.id(), willDue));
                };
        if (sessions.isEnding(take.clientId())) {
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
}
