package io.rotamq.core.migration;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.durable.SessionRecord.MigrationState;
import io.rotamq.core.durable.SessionSnapshot;
import io.rotamq.core.durable.TransferRecord;
import io.rotamq.core.lifecycle.ClusterSessions.Registration;
import io.rotamq.core.lifecycle.SessionEntry;
import io.rotamq.core.lifecycle.SessionLifecycle;
import io.rotamq.core.link.Frame;
import io.rotamq.core.migration.request.Request;
import io.rotamq.core.registry.RendezvousHash;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Offers a stopping node's persistent sessions, with their delayed wills, to other nodes. The
 * registry lets only one of them accept. Owned by one shard.
 *
 * <p>This node keeps each session until a peer confirms it. Clients often reconnect meanwhile, and
 * relaying through successors would make a chain of owners that could each fail.
 */
final class ShutdownHandover {
    private static final long RETRY_MILLIS = 100;

    // These limits leave room on the link for clients that are reconnecting elsewhere.
    private static final int MAXIMUM_OFFERS = 512;
    private static final long MAXIMUM_BYTES = 4L << 20;

    private final Cluster cluster;
    private final MigrationLoop loop;
    private final SessionLifecycle sessions;
    private final SessionSnapshots snapshots;
    private final ReliableSender sender;
    private final MessageForwarding forwarding;
    private final OwnedSessions owned;
    private final SupersededCopies copies;
    private final Map<String, Offer> offers = new HashMap<>();

    ShutdownHandover(
            Cluster cluster,
            MigrationLoop loop,
            MigrationRouter.Participant shard,
            ReliableSender sender,
            MessageForwarding forwarding,
            OwnedSessions owned,
            SupersededCopies copies) {
        this.cluster = cluster;
        this.loop = loop;
        this.sessions = shard.sessions();
        this.snapshots = shard.snapshots();
        this.copies = copies;
        this.sender = sender;
        this.forwarding = forwarding;
        this.owned = owned;
    }

    /** An unaccepted offer; {@code bytes} is 0 while there is no successor to send it to. */
    private record Offer(SessionEntry entry, Request request, long bytes, int refusals) {}

    /** Offers more sessions; true once all are accepted, except those that no node can take. */
    boolean proceed() {
        boolean hasSuccessor = !cluster.membership().successors().isEmpty();
        for (SessionEntry entry : sessions.all()) {
            if (!hasSuccessor || offers.size() >= MAXIMUM_OFFERS || bytes() >= MAXIMUM_BYTES) {
                break;
            }
            if (isReady(entry)) {
                sessions.evict(entry);
                offer(entry, 0);
            }
        }
        return offers.isEmpty() && sessions.all().stream().allMatch(copies::isStranded);
    }

    /**
     * The registry must have the current will, and the end of an earlier session must not release
     * the record that the successor claims.
     */
    boolean isReady(SessionEntry entry) {
        Registration registration = entry.registration();
        return registration != null
                && registration.isSettled()
                && owned.owns(entry.clientId())
                && entry.client() == null
                && !sessions.isEnding(entry.clientId());
    }

    private long bytes() {
        return offers.values().stream().mapToLong(Offer::bytes).sum();
    }

    boolean isIdle() {
        return bytes() == 0;
    }

    boolean isOffered(String clientId) {
        return offers.containsKey(clientId);
    }

    /** Withdraws an offer and returns its session; null if there is none. */
    @Nullable SessionEntry cancel(String clientId) {
        Offer offer = offers.remove(clientId);
        if (offer == null) {
            return null;
        }
        sender.cancel(offer.request());
        return offer.entry();
    }

    private void offer(SessionEntry entry, int refusals) {
        String clientId = entry.clientId();
        List<String> successors = cluster.membership().successors();
        if (successors.isEmpty()) {
            Offer unsent = new Offer(entry, new Request("", loop.request()), 0, refusals);
            offers.put(clientId, unsent);
            retry(unsent, false);
            return;
        }
        int preferred = successors.indexOf(RendezvousHash.owner(clientId, successors));
        String successor = successors.get((preferred + refusals) % successors.size());
        SessionSnapshot snapshot = snapshots.snapshot(entry);
        Offer offer =
                new Offer(entry, loop.unsolicitedRequest(successor), snapshot.size(), refusals);
        offers.put(clientId, offer);
        entry.migrationState(MigrationState.OFFERED);
        forwarding.recordTransfer(entry, offer.request());
        loop.afterCommit(
                () -> {
                    if (isOpen(offer)) {
                        long process = cluster.membership().incarnation(successor);
                        sender.push(
                                offer.request(),
                                snapshot,
                                answer -> answered(offer, answer, process));
                    }
                });
    }

    /** The next offer replaces one that was refused, whereas an unanswered one stays in doubt. */
    private void offerAgain(Offer offer, boolean refused) {
        SessionEntry entry = offer.entry();
        boolean unanswered = !refused || forwarding.transfers(entry).size() > 1;
        if (unanswered && copies.isClaimedByReceiver(entry)) {
            offers.remove(entry.clientId());
            owned.remove(entry.clientId());
            copies.doubt(entry, false);
            return;
        }
        List<TransferRecord> previous =
                forwarding.transfers(entry).stream()
                        .filter(each -> refused && each.request() == offer.request().id())
                        .toList();
        offer(entry, offer.refusals() + 1);
        if (forwarding.transfers(entry).size() > previous.size()) {
            forwarding.finish(previous);
        }
    }

    private void answered(Offer offer, Frame.Moved answer, long process) {
        if (answer.verdict() != Frame.Verdict.ACCEPTED) {
            retry(
                    offer,
                    answer.verdict() == Frame.Verdict.NOT_OWNER
                            && process == cluster.membership().incarnation(offer.request().node()));
            return;
        }
        offers.remove(offer.entry().clientId());
        forwarding.accepted(offer.entry(), offer.request(), answer.revision());
    }

    private void retry(Offer offer, boolean refused) {
        loop.schedule(
                RETRY_MILLIS,
                () -> {
                    if (isOpen(offer)) {
                        offerAgain(offer, refused);
                    }
                });
    }

    private boolean isOpen(Offer offer) {
        return offer.equals(offers.get(offer.entry().clientId()));
    }
}
