package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.adoption.AdoptionMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.TransferRecord;
import io.rotamq.core.store.TransferRecord.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Completes the moves that release 1.2 has left unfinished on a node with one replica. There the
 * owner record named the new node from the start, and only that node knew whether the session had
 * arrived. So it is asked, and the record is rolled back if it has nothing. This node's marker
 * waits for that, and so do the clients of all nodes. Owned by one shard.
 */
final class InterruptedTransfers {
    private static final long RETRY_MILLIS = 200;

    private final MigrationRouter router;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final ReliableSender sender;
    private final MessageForwarding forwarding;

    private final Set<SessionEntry> open = new HashSet<>();

    /** By transfer, whether its receiver has committed it. */
    private final Map<Request, Boolean> answers = new HashMap<>();

    private boolean begun;

    InterruptedTransfers(
            MigrationRouter router,
            MigrationLoop loop,
            SessionLifecycle sessions,
            ReliableSender sender,
            MessageForwarding forwarding) {
        this.router = router;
        this.loop = loop;
        this.sessions = sessions;
        this.sender = sender;
        this.forwarding = forwarding;
    }

    boolean isIdle() {
        return open.isEmpty();
    }

    /** Whether the owner record says nothing about this copy yet. */
    boolean isOpen(SessionEntry entry) {
        return !open.isEmpty() && open.contains(entry);
    }

    /** Takes over a recovered copy if that release has sent it; false otherwise. */
    boolean resolve(SessionEntry entry) {
        List<TransferRecord> sent = router.cluster.transfers().takeSent(entry.session().storeId());
        if (!sent.isEmpty()) {
            open.add(entry);
            router.owners.afterSnapshot(() -> loop.execute(() -> askReceivers(entry, sent)));
        }
        return !sent.isEmpty();
    }

    /**
     * After each snapshot of the registry. The first shows the moves that had not sent anything.
     *
     * @param unmarked whether it lacks this node's marker, as it does after that release
     */
    void begin(boolean unmarked) {
        if (!begun && unmarked) {
            for (SessionEntry entry : sessions.all()) {
                if (entry.migrationState() == MigrationState.LOCAL && isClaimed(entry)) {
                    open.add(entry);
                    askOwner(entry);
                }
            }
        }
        begun = true;
    }

    private boolean isClaimed(SessionEntry entry) {
        SessionOwners.Known owner = router.owners.owner(entry.clientId());
        return owner != null
                && owner.persistent()
                && owner.move() == null
                && !owner.node().equals(router.peers.self());
    }

    /** An answer to {@link AdoptionMessage#TRANSFER_QUERY}, which may be for another shard. */
    void answered(String from, AdoptionMessage answer) {
        if (!open.isEmpty()) {
            answers.put(
                    new Request(from, answer.number()),
                    answer.type() == AdoptionMessage.TRANSFER_COMMITTED);
        }
    }

    private void askReceivers(SessionEntry entry, List<TransferRecord> sent) {
        List<TransferRecord> unanswered = new ArrayList<>();
        for (TransferRecord each : sent) {
            Boolean committed = answers.get(new Request(each.node(), each.request()));
            if (each.stage() == Stage.ACCEPTED || Boolean.TRUE.equals(committed)) {
                arrived(entry, each);
                forget(sent);
                return;
            }
            if (committed == null && isExpected(each.node())) {
                unanswered.add(each);
            }
        }
        if (unanswered.isEmpty()) {
            notArrived(entry, sent.stream().anyMatch(each -> each.stage() == Stage.REPLACED));
            forget(sent);
            return;
        }
        for (TransferRecord each : unanswered) {
            new AdoptionMessage(AdoptionMessage.TRANSFER_QUERY, each.request(), entry.clientId())
                    .send(router.cluster.channels(), each.node());
        }
        loop.schedule(RETRY_MILLIS, () -> askReceivers(entry, sent));
    }

    private boolean isExpected(String node) {
        return router.peers.isLive(node) || router.cluster.replicated().isMissing(node);
    }

    private void forget(List<TransferRecord> sent) {
        sent.forEach(each -> each.delete(loop.store().journal().record()));
    }

    private void arrived(SessionEntry entry, TransferRecord transfer) {
        if (isCurrent(entry)) {
            sessions.evict(entry);
        }
        entry.takePendingWill();
        entry.session().transfer().markSnapshotSent(transfer.lastSequence());
        entry.snapshots(SessionEntry.Snapshots.LATEST);
        forwarding.resume(entry);
        close(entry);
    }

    /** With {@code replaced}, the client is known to have begun another session since. */
    private void notArrived(SessionEntry entry, boolean replaced) {
        if (replaced || !sessions.reinstate(entry)) {
            forwarding.endAndForward(entry);
            close(entry);
            return;
        }
        entry.migrationState(MigrationState.LOCAL);
        entry.snapshots(SessionEntry.Snapshots.NONE);
        entry.session().transfer().unfreeze();
        sessions.resumeOffline(entry, entry.session().disconnectRestored());
        askOwner(entry);
    }

    private void askOwner(SessionEntry entry) {
        SessionOwners.Known owner = router.owners.owner(entry.clientId());
        if (owner == null || !isCurrent(entry) || !isClaimed(entry)) {
            close(entry);
        } else if (!isExpected(owner.node())) {
            rollBack(entry, owner);
        } else {
            Request request = loop.unsolicitedRequest(owner.node());
            sender.ask(
                    request,
                    List.of(new Frame.Unclaimed(request.id(), entry.clientId())),
                    answer -> {
                        switch (answer.verdict()) {
                            case UNSTORABLE -> rollBack(entry, owner);
                            case GONE -> askOwnerLater(entry);
                            default -> replaced(entry);
                        }
                    });
        }
    }

    /** The client has another session, which gets the messages of this one. */
    private void replaced(SessionEntry entry) {
        if (isCurrent(entry)) {
            router.shard(loop.index()).copies.fence(entry);
        }
        close(entry);
    }

    /** Any thread. */
    private void askOwnerLater(SessionEntry entry) {
        loop.execute(() -> loop.schedule(RETRY_MILLIS, () -> askOwner(entry)));
    }

    /** Whatever the outcome of the write, the next look at the record shows it. */
    private void rollBack(SessionEntry entry, SessionOwners.Known owner) {
        OwnerRecord record =
                router.owners
                        .record(0, null)
                        .withUser(entry.user())
                        .rolledBack(entry.session().expiryInterval(), null)
                        .withClaimed(owner.claimed());
        router.owners.change(
                entry.clientId(),
                record,
                owner.epoch(),
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long epoch) {
                        askOwnerLater(entry);
                    }

                    @Override
                    public void conflicted(@Nullable OwnerRecord present, long epoch) {
                        askOwnerLater(entry);
                    }

                    @Override
                    public void failed(String reason) {
                        askOwnerLater(entry);
                    }
                });
    }

    private boolean isCurrent(SessionEntry entry) {
        return entry.equals(sessions.find(entry.clientId()));
    }

    private void close(SessionEntry entry) {
        open.remove(entry);
        router.shard(loop.index()).reconciler.review(entry.clientId());
    }
}
