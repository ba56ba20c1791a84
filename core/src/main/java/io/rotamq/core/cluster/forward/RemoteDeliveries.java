package io.rotamq.core.cluster.forward;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.cluster.adoption.InDoubtDeliveries;
import io.rotamq.core.cluster.forward.PendingForward.Target;
import io.rotamq.core.cluster.forward.PendingForward.ToWorker;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.store.ForwardKey;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to workers on other nodes and tracks them until they are answered. Unanswered QoS
 * 2 deliveries, and messages for a peer's per-key queues, are resent to the same process only.
 * Owned by the sending shard.
 */
public final class RemoteDeliveries {
    private final LocalShard shard;
    private final Link link;
    private final RequestIds ids;
    private final PendingRemoteAcks remoteAcks;
    private final long timeout;
    private final InDoubtDeliveries inDoubt;

    /** In doubt, and awaited by the later messages of their keys. */
    private final Set<ToWorker> resolving = new LinkedHashSet<>();

    private final OrderedForwards ordering;

    private final DeliveryOutcomes outcomes;

    private final Map<Peer, PeerQueue> queues = new LinkedHashMap<>();

    /** The unanswered deliveries to one peer, by {@link RequestIds#key}. */
    private static final class PeerQueue {
        final Map<Long, ToWorker> recent = new LinkedHashMap<>();

        /** Timed out or cut off, and to be resent to this peer only. */
        final Map<Long, ToWorker> doubtful = new LinkedHashMap<>();

        /** Waiting for a commit, or behind a delivery that is. */
        final Deque<ToWorker> gated = new ArrayDeque<>(0);

        boolean up;

        /** The number of the link stream that {@link #linkUp} has prepared. */
        long stream;

        Stream<ToWorker> all() {
            return Stream.of(gated, recent.values(), doubtful.values()).flatMap(Collection::stream);
        }
    }

    public RemoteDeliveries(
            LocalShard shard,
            Link link,
            RequestIds ids,
            PendingRemoteAcks remoteAcks,
            ForwardSettings settings,
            InDoubtDeliveries inDoubt) {
        this.inDoubt = inDoubt;

        this.shard = shard;
        this.link = link;
        this.ordering = new OrderedForwards(shard);
        this.outcomes = new DeliveryOutcomes(shard, ordering);
        this.ids = ids;
        this.remoteAcks = remoteAcks;
        this.timeout = settings.answerTimeout();
    }

    /** The number of unanswered deliveries. */
    public int inFlight() {
        return queues.values().stream()
                        .mapToInt(queue ->
                                queue.recent.size() + queue.doubtful.size() + queue.gated.size())
                        .sum()
                + outcomes.returning().size()
                + resolving.size();
    }

    private PeerQueue queue(Peer peer) {
        return queues.computeIfAbsent(peer, p -> new PeerQueue());
    }

    /** The parameters are those of a delivery to a worker of this node. */
    public void send(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock lock,
            @Nullable MessageRef ref) {
        RemoteSession session = (RemoteSession) worker.recipient();
        int qos = grant.qosOf(message);
        boolean claimed = epoch >= 0 && qos > 0;
        long windowEpoch = epoch >= 0 ? epoch : session.window().epoch();

        Target target = new Target(worker, session, qos, windowEpoch, claimed);
        ToWorker delivery =
                new ToWorker(
                        ids.next(),
                        target,
                        message,
                        lock,
                        // A record of the session that had it would go if that session moves.
                        shard.store().toBacklog(ref),
                        shard.now());
        PeerQueue queue = queue(session.peer());
        if (session.isKeyQueues()) {
            delivery.previousId = ordering.append(worker.group(), delivery.id);
        }
        remoteAcks.track(delivery, delivery.sentAt);

        delivery.uncommitted = journalQos2(delivery);
        if (isReady(delivery) && queue.gated.isEmpty()) {
            transmit(queue, delivery);
            return;
        }
        queue.gated.add(delivery);
        if (delivery.uncommitted) {
            shard.store()
                    .journal()
                    .afterCommit(
                            Journal.Action.eitherWay(() -> {
                                delivery.uncommitted = false;
                                advance(queue);
                            }));
        }
    }

    private boolean isReady(ToWorker delivery) {
        return !delivery.uncommitted && !delivery.awaitsPublish(shard.index());
    }

    public void confirmed() {
        List.copyOf(queues.values()).forEach(this::advance);
    }

    private void advance(PeerQueue queue) {
        while (!queue.gated.isEmpty() && isReady(queue.gated.element())) {
            ToWorker next = queue.gated.remove();
            next.sentAt = shard.now();
            transmit(queue, next);
        }
    }

    public boolean awaits(Peer peer) {
        return queue(peer).all().findAny().isPresent()
                || resolving.stream().anyMatch(each -> each.peer.equals(peer));
    }

    /** Handles a delivery whose target process is gone. */
    private void lost(ToWorker delivery) {
        ForwardKey forward = delivery.forward;
        if (forward == null) {
            outcomes.lost(delivery);
            return;
        }
        resolving.add(delivery);
        inDoubt.resolve(forward, accepted -> shard.later(() -> resolve(delivery, accepted)));
    }

    private void resolve(ToWorker delivery, boolean accepted) {
        resolving.remove(delivery);
        outcomes.resolved(delivery, accepted);
    }

    private void transmit(PeerQueue queue, ToWorker delivery) {
        assert !delivery.uncommitted : "a QoS 2 send is committed before it is transmitted";
        RemoteSession session = delivery.session;
        shard.meter()
                .tracer()
                .hop(
                        TraceEvent.Step.FORWARD,
                        delivery.message,
                        session.node(),
                        delivery.worker.group().toString(),
                        session.clientId());
        // On a newer stream it would overtake the deliveries that linkUp has yet to resend.
        if (queue.up
                && session.peer().isOnStream(queue.stream)
                && queue.recent.size() < RequestIds.MAXIMUM_IN_FLIGHT
                && link.send(session.node(), frame(delivery)) == Link.Sent.QUEUED) {
            shard.meter().count(Counter.CLUSTER_DIRECTED);
            delivery.incarnation = session.peer().incarnation();
            queue.recent.put(RequestIds.key(delivery.id), delivery);
        } else {
            session.pause(delivery.epoch);
            outcomes.redispatch(delivery);
        }
    }

    /**
     * Records a QoS 2 send beforehand, so that no other worker gets it after a crash. False if
     * there is nothing to record.
     */
    private boolean journalQos2(ToWorker delivery) {
        MessageStore messageStore = shard.store();
        MessageRef ref = delivery.ref;
        if (ref == null || delivery.qos != 2) {
            return false;
        }
        if (delivery.peer.keepsReceipts()) {
            delivery.forward =
                    new ForwardKey(
                            delivery.peer.name(),
                            ForwardKey.receiptOf(delivery.id, delivery.message.identity()),
                            ref.group());
            messageStore.markSent(MessageRef.backlog(ref.stored(), delivery.forward.text()));
            messageStore.deleteRecord(ref);
        } else {
            messageStore.markSent(ref);
            shard.flushJournal();
        }
        return true;
    }

    private Frame frame(ToWorker delivery) {
        String group = delivery.worker.group().toString();
        ForwardedMessage message = ForwardedMessage.of(delivery.message, shard.now());
        if (delivery.session.isKeyQueues()) {
            return new Frame.KeyQueueMessage(
                    delivery.id,
                    group,
                    delivery.previousId,
                    delivery.session.seniority(delivery.message, delivery.lock),
                    delivery.ref != null,
                    message);
        }
        return new Frame.Directed(
                delivery.id,
                group,
                delivery.session.clientId(),
                delivery.session.generation(),
                delivery.epoch,
                delivery.keepsKeyLocked(),
                delivery.ref != null,
                message);
    }

    /** The group's per-key queues moved: pauses it until the previous owner has answered. */
    public void redirect(Group group) {
        ordering.halt(group);
    }

    /** Whether a message from the group's key queues, which end at that arrival, is unanswered. */
    public boolean hasKeyQueueMessages(Group group, long end) {
        return inFlight(group).anyMatch(each -> each.isFromKeyQueue(end));
    }

    /** Whether a message of the group that locks its key is unanswered. */
    public boolean hasLockedMessages(Group group) {
        return inFlight(group).anyMatch(each -> each.lock != null);
    }

    /** The key locks of those deliveries, which their receivers may not have got yet. */
    public Set<KeyLock> unansweredLocks(Group group) {
        return inFlight(group)
                .map(each -> each.lock)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Whether a message of the group is in flight and may still be returned. */
    public boolean hasInFlight(Group group) {
        return inFlight(group).findAny().isPresent();
    }

    private Stream<ToWorker> inFlight(Group group) {
        return Stream.concat(
                        queues.values().stream().flatMap(PeerQueue::all),
                        Stream.concat(outcomes.returning().stream(), resolving.stream()))
                .filter(each -> each.worker.group().equals(group));
    }

    /** False if the delivery is unknown. */
    public boolean answered(Peer peer, Frame.Answer answer, long sequence) {
        PeerQueue queue = queue(peer);
        ToWorker known = queue.recent.remove(RequestIds.key(answer.id()));
        ToWorker delivery =
                known == null ? queue.doubtful.remove(RequestIds.key(answer.id())) : known;
        if (delivery == null) {
            return false;
        }
        outcomes.answered(delivery, answer, sequence);
        return true;
    }

    public void tick(long now) {

        for (PeerQueue queue : queues.values()) {
            Iterator<ToWorker> all = queue.recent.values().iterator();
            List<ToWorker> late = new ArrayList<>(0);
            while (all.hasNext()) {
                ToWorker first = all.next();
                if (!isOverdue(first, now)) {
                    break;
                }
                all.remove();
                late.add(first);
            }
            for (ToWorker delivery : late) {
                delivery.peer.markSilent();
                delivery.session.pause(delivery.epoch);
                unanswered(queue, delivery);
            }
            if (queue.up) {
                resend(queue, now);
            }
        }
    }

    /** On a congested link a second copy would only queue behind the first. */
    private boolean isOverdue(ToWorker delivery, long now) {
        return now - delivery.sentAt >= timeout
                && link.sinceCongested(delivery.peer.name()) >= timeout;
    }

    /** The answer may have been dropped; the peer deduplicates and repeats it. */
    private void resend(PeerQueue queue, long now) {
        for (ToWorker delivery : queue.doubtful.values()) {
            if (isOverdue(delivery, now)) {
                delivery.sentAt = now;
                link.send(delivery.peer.name(), frame(delivery));
            }
        }
    }

    private void unanswered(PeerQueue queue, ToWorker delivery) {
        if (outcomes.unanswered(delivery)) {
            delivery.sentAt = shard.now();
            queue.doubtful.put(RequestIds.key(delivery.id), delivery);
        }
    }

    /** Handles a broken link: no frame or answer that was in flight will arrive. */
    public void linkDown(Peer peer) {
        PeerQueue queue = queue(peer);
        queue.up = false;
        List<ToWorker> all = new ArrayList<>(queue.recent.values());
        queue.recent.clear();
        all.forEach(delivery -> unanswered(queue, delivery));
    }

    /** Handles a new link stream: resends to the same process, and gives up on an earlier one. */
    public void linkUp(Peer peer, long incarnation, long stream) {
        linkDown(peer);
        PeerQueue queue = queue(peer);
        queue.stream = stream;
        queue.up = true;
        for (ToWorker delivery : new ArrayList<>(queue.doubtful.values())) {
            if (delivery.incarnation != incarnation) {
                queue.doubtful.remove(RequestIds.key(delivery.id));
                lost(delivery);
            } else {
                link.send(peer.name(), frame(delivery));
            }
        }
    }

    /** Handles a peer that has lost its registration. */
    public void peerLost(Peer peer) {
        linkDown(peer);
        PeerQueue queue = queue(peer);
        queue.doubtful.values().forEach(this::lost);
        queue.doubtful.clear();
        if (queue.gated.isEmpty()) {
            queues.remove(peer);
        }
    }
}
