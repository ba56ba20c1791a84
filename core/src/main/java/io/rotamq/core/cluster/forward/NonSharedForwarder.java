package io.rotamq.core.cluster.forward;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.cluster.forward.PendingForward.ToNode;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.store.ForwardKey;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.Publish;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards messages to the non-shared subscribers of other nodes, one copy per node. QoS 1 and 2
 * copies are kept until they are answered, within limits of bytes and time, and are resent when the
 * link to the same process comes back. Owned by the publisher's shard.
 *
 * <p>Copies for persistent subscribers are stored, at once or as {@link DeferredCopies}, and resent
 * to whichever process has the peer's store. That is awaited for as long as it takes.
 */
public final class NonSharedForwarder {
    private static final String UNREACHABLE = "the node cannot be reached";
    private static final String QUEUE_FULL = "the queue for the node is full (cluster.link.queue)";

    private static final int MAXIMUM_BARRIERS = 256;

    private final LocalShard shard;
    private final Link link;
    private final RequestIds ids;
    private final PendingRemoteAcks remoteAcks;
    private final ForwardSettings settings;
    private final Map<Peer, PeerQueue> queues = new LinkedHashMap<>();

    /** The unanswered copies for one peer, in order. */
    private static final class PeerQueue {
        final Peer peer;
        final Map<Long, ToNode> inFlight = new LinkedHashMap<>();

        /** Waiting for a commit or for room in {@link #inFlight}. */
        final Deque<ToNode> queued = new ArrayDeque<>(0);

        /** The stored and deferred copies among those in flight and those queued, in order. */
        final SequencedSet<ToNode> stored = new LinkedHashSet<>();

        final Deque<Barrier> barriers = new ArrayDeque<>(0);
        final String recordKey;
        final DeferredCopies deferred;
        long storedBytes;

        /** The peer's process that the link last connected to. */
        long incarnation;

        /** The latest link stream that this shard knows of. */
        long stream;

        /** The size of the copies that are only in memory. */
        long bytes;

        boolean up;

        /** Whether the link has not accepted some copy, so that later ones must wait behind it. */
        boolean stalled;

        /** When the link went down. */
        long downSince;

        PeerQueue(Peer peer) {
            this.peer = peer;
            this.recordKey = new ForwardKey(peer.name(), 0, "").text();
            this.deferred = new DeferredCopies(recordKey);
        }

        int size() {
            return inFlight.size() + queued.size();
        }
    }

    /** An action that waits until the stored copies up to an identifier are confirmed. */
    private record Barrier(long id, Runnable action) {}

    public NonSharedForwarder(
            LocalShard shard,
            Link link,
            RequestIds ids,
            PendingRemoteAcks remoteAcks,
            ForwardSettings settings) {
        this.shard = shard;
        this.link = link;
        this.ids = ids;
        this.remoteAcks = remoteAcks;
        this.settings = settings;
    }

    /** The number of unanswered copies. */
    public int inFlight() {
        return queues.values().stream().mapToInt(PeerQueue::size).sum();
    }

    /** Runs an action after all earlier copies, or never: the peer repeats its request. */
    public void whenFlushed(Peer peer, Runnable action) {
        PeerQueue queue = queue(peer);
        if (queue.stored.isEmpty()) {
            if (queue.up && !queue.stalled) {
                action.run();
            }
        } else if (queue.up && queue.barriers.size() < MAXIMUM_BARRIERS) {
            queue.barriers.add(new Barrier(queue.stored.getLast().id, action));
        }
    }

    /**
     * Tells whether stored copies of the latest publish are still on their way. A peer counts until
     * it has been unreachable for the peer wait.
     */
    @SuppressWarnings("ReferenceEquality") // this publish, not an equal one
    public BooleanSupplier isForwarding(Publish latest) {
        Map<PeerQueue, ToNode> copies = new HashMap<>();
        for (PeerQueue queue : queues.values()) {
            if (!queue.stored.isEmpty() && queue.stored.getLast().message.publish() == latest) {
                copies.put(queue, queue.stored.getLast());
            }
        }
        return () ->
                copies.keySet().stream()
                        .anyMatch(
                                each -> !isGivenUp(each) && each.stored.contains(copies.get(each)));
    }

    private boolean isGivenUp(PeerQueue queue) {
        return !queue.up && shard.now() - queue.downSince >= settings.peerWait();
    }

    public boolean hasStored(Peer peer) {
        PeerQueue queue = queues.get(peer);
        return queue != null && !queue.stored.isEmpty();
    }

    public boolean isFull(Peer peer) {
        return queue(peer).storedBytes >= settings.peerBytes();
    }

    public void restore(Peer peer, Message message, MessageRef ref) {
        countPossibleDuplicate(message);
        peer.recoveredCopies().incrementAndGet();
        addStored(queue(peer), message, ref).recovered = true;
    }

    /** Across a crash, only QoS 2 is deduplicated. */
    private void countPossibleDuplicate(Message message) {
        if (message.qos() == 1) {
            shard.meter().count(Counter.CLUSTER_UNCERTAIN);
        }
    }

    private ToNode addStored(PeerQueue queue, Message message, @Nullable MessageRef ref) {
        ToNode copy = new ToNode(ids.next(), queue.peer, message);
        copy.ref = ref;
        copy.durable = true;
        queue.stored.add(copy);
        queue.storedBytes += message.size();
        shard.memory().charge(message.size());
        enqueue(queue, copy);
        return copy;
    }

    private void enqueue(PeerQueue queue, ToNode copy) {
        queue.queued.add(copy);
        if (queue.up) {
            remoteAcks.track(copy, shard.now());
            advance(queue);
        }
    }

    public void confirmed() {
        queues.values().forEach(this::advance);
    }

    private void advance(PeerQueue queue) {
        // Recovered copies are all on the first shard, and their publishers may be on any now.
        if (shard.index() > 0 && queue.peer.recoveredCopies().get() > 0) {
            return;
        }
        while (queue.up
                && !queue.queued.isEmpty()
                && queue.inFlight.size() < RequestIds.MAXIMUM_IN_FLIGHT
                && !queue.queued.element().awaitsPublish(shard.index())) {
            ToNode next = queue.queued.remove();
            queue.inFlight.put(RequestIds.key(next.id), next);
            queue.stalled = queue.stalled || !transmit(queue, next);
        }
    }

    private PeerQueue queue(Peer peer) {
        PeerQueue known = queues.get(peer);
        if (known != null) {
            return known;
        }
        PeerQueue created = new PeerQueue(peer);
        created.downSince = shard.now();
        queues.put(peer, created);
        return created;
    }

    /**
     * Forwards a copy.
     *
     * @param store whether the peer may have a subscriber with a stored session
     * @param fromClient whether the publisher sends it again unless it gets an acknowledgement
     */
    public void send(Peer peer, Message message, boolean store, boolean fromClient) {
        shard.meter().tracer().hop(TraceEvent.Step.FORWARD, message, peer.name(), null, null);
        PeerQueue queue = queue(peer);
        if (message.qos() == 0) {
            sendOnce(peer, queue, message);
            return;
        }
        if (store) {
            sendDurable(queue, message, shard.store(), fromClient);
            return;
        }
        long now = shard.now();
        boolean givenUp = isGivenUp(queue);
        if (givenUp
                || queue.bytes + message.size() > settings.peerBytes()
                || queue.size() - queue.stored.size() >= RequestIds.MAXIMUM_IN_FLIGHT) {
            shard.meter()
                    .dropMessage(
                            DropReason.PEER_LOST,
                            peer,
                            message,
                            null,
                            givenUp ? UNREACHABLE : QUEUE_FULL);
            return;
        }
        ToNode copy = new ToNode(ids.next(), peer, message);

        NodeRecord registered = peer.record();
        copy.incarnation = registered == null ? peer.incarnation() : registered.incarnation();
        queue.bytes += message.size();
        shard.memory().charge(message.size());
        // Earlier copies may wait there, if the peer had a persistent subscriber until now.
        if (message.qos() == 2 || !queue.queued.isEmpty()) {
            enqueue(queue, copy);
            return;
        }
        queue.inFlight.put(RequestIds.key(copy.id), copy);
        if (queue.up) {
            remoteAcks.track(copy, now);
            queue.stalled = queue.stalled || !transmit(queue, copy);
        }
    }

    private void sendDurable(
            PeerQueue queue, Message message, MessageStore messageStore, boolean fromClient) {
        // A copy that is stored here is safe, so its publisher need not wait for a slow disk.
        boolean awaited = !queue.peer.hasSlowDisk();
        if (fromClient && message.qos() == 1 && queue.up && awaited && queue.deferred.isOpen()) {
            ToNode copy = addStored(queue, message, null);
            copy.withheld = Objects.requireNonNull(copy.remoteAck);
            copy.withheld.awaitCommit();
            queue.deferred.add(copy, messageStore, shard.now());
            return;
        }
        // After a crash, this copy must not overtake earlier ones.
        queue.deferred.storeAll();
        MessageRef ref = MessageRef.backlog(messageStore.retain(message), queue.recordKey);
        if (message.qos() == 1) {
            queue.deferred.closeUntilWritten(ref.stored());
        }
        ref.backlogRecord(false).put(messageStore.journal().record());
        ToNode copy = addStored(queue, message, ref);
        if (!awaited) {
            copy.releaseAck();
        }
    }

    private void sendOnce(Peer peer, PeerQueue queue, Message message) {
        Frame frame =
                new Frame.NonShared(Frame.UNANSWERED, ForwardedMessage.of(message, shard.now()));
        if (queue.up && link.send(peer.name(), frame) == Link.Sent.QUEUED) {
            shard.meter().count(Counter.CLUSTER_PLAIN);
        } else {
            shard.meter()
                    .dropMessage(
                            DropReason.PEER_LOST,
                            peer,
                            message,
                            null,
                            queue.up ? QUEUE_FULL : UNREACHABLE);
        }
    }

    private boolean transmit(PeerQueue queue, ToNode copy) {
        if (!queue.peer.isOnStream(queue.stream)) {
            // On a newer stream it would overtake the copies that linkUp has yet to resend.
            return false;
        }
        Frame frame = new Frame.NonShared(copy.id, ForwardedMessage.of(copy.message, shard.now()));
        copy.sent = link.send(copy.peer.name(), frame) == Link.Sent.QUEUED;
        copy.sentAt = shard.now();
        if (copy.sent) {
            shard.meter().count(Counter.CLUSTER_PLAIN);
        }
        return copy.sent;
    }

    /** False if the answer is for no copy in flight. */
    public boolean answered(Peer peer, Frame.Answer answer) {
        PeerQueue queue = queue(peer);
        ToNode copy = queue.inFlight.remove(RequestIds.key(answer.id()));
        if (copy == null) {
            return false;
        }
        release(queue, copy);
        if (answer.verdict() != Verdict.ACCEPTED) {
            shard.meter()
                    .dropMessage(
                            DropReason.STORAGE,
                            peer,
                            copy.message,
                            null,
                            "the node cannot store it");
        }
        if (queue.up
                && queue.stalled
                && queue.inFlight.values().stream().limit(1).noneMatch(first -> first.sent)) {
            // Everything that was sent is answered, so continue without waiting for a tick.
            sendUnsent(queue);
        }
        advance(queue);
        return true;
    }

    private void release(PeerQueue queue, ToNode copy) {
        if (!copy.durable) {
            queue.bytes -= copy.message.size();
        } else {
            if (copy.recovered) {
                queue.peer.recoveredCopies().decrementAndGet();
            }
            queue.stored.remove(copy);
            queue.storedBytes -= copy.message.size();
            queue.deferred.remove(copy);
            if (copy.ref != null) {
                shard.drop(copy.ref);
            }
            long oldest = queue.stored.isEmpty() ? Long.MAX_VALUE : queue.stored.getFirst().id;
            while (!queue.barriers.isEmpty() && queue.barriers.element().id() < oldest) {
                queue.barriers.remove().action().run();
            }
        }
        assert queue.bytes >= 0 && queue.storedBytes >= 0 : "a copy is released once";
        shard.memory().release(copy.message.size());
        copy.endWithholding(true);
        copy.releaseAck();
    }

    public void tick(long now, boolean peersKnown) {
        for (PeerQueue queue : queues.values()) {
            if (queue.up) {
                queue.deferred.storeIfOverdue(now);
                resendOverdue(queue, now);
                if (queue.stalled) {
                    sendUnsent(queue);
                }
                advance(queue);
            } else if (peersKnown && !queue.stored.isEmpty() && isGone(queue.peer)) {
                drop(queue, _ -> true, UNREACHABLE);
            } else if (now - queue.downSince >= settings.peerWait()) {
                dropUnstored(queue);
            }
        }
    }

    /** Whether the peer has handed its sessions over, or was removed. */
    private static boolean isGone(Peer peer) {
        return !peer.hasStore() && !peer.isLive();
    }

    /**
     * Resends overdue copies. The answer may have been lost; the peer deduplicates and repeats it.
     */
    private void resendOverdue(PeerQueue queue, long now) {
        for (ToNode copy : queue.inFlight.values()) {
            if (!copy.sent
                    || now - copy.sentAt < settings.answerTimeout()
                    || link.sinceCongested(queue.peer.name()) < settings.answerTimeout()) {
                return;
            }
            if (!transmit(queue, copy)) {
                queue.stalled = true;
                return;
            }
        }
    }

    private void sendUnsent(PeerQueue queue) {
        queue.stalled = false;
        for (ToNode copy : queue.inFlight.values()) {
            if (!copy.sent && !transmit(queue, copy)) {
                queue.stalled = true;
                return;
            }
        }
    }

    private void dropUnstored(PeerQueue queue) {
        if (queue.bytes > 0) {
            drop(queue, each -> !each.durable, UNREACHABLE);
        }
        queue.stalled = false;
    }

    private void drop(PeerQueue queue, Predicate<ToNode> which, String reason) {
        List<ToNode> lost =
                Stream.concat(queue.inFlight.values().stream(), queue.queued.stream())
                        .filter(which)
                        .toList();
        queue.inFlight.values().removeIf(which);
        queue.queued.removeIf(which);
        shard.meter()
                .dropMessages(
                        DropReason.PEER_LOST,
                        queue.peer,
                        lost.stream().map(each -> each.message).toList(),
                        reason);
        lost.forEach(each -> release(queue, each));
    }

    /** Handles a broken link: copies in flight must be resent, and publishers stop waiting. */
    public void linkDown(Peer peer) {
        PeerQueue queue = queue(peer);
        if (queue.up) {
            queue.up = false;
            queue.downSince = shard.now();
        }
        queue.deferred.storeAll();
        for (ToNode copy : queue.inFlight.values()) {
            copy.sent = false;
            copy.releaseAck();
        }
        queue.barriers.clear();
    }

    /** Handles a new link stream. Copies addressed to an earlier process are dropped. */
    public void linkUp(Peer peer, long incarnation, long stream) {
        linkDown(peer);
        PeerQueue queue = queue(peer);
        queue.up = true;
        queue.stream = stream;
        drop(
                queue,
                each -> each.incarnation != incarnation && each.incarnation != 0,
                "the node has restarted");
        if (queue.incarnation != incarnation) {
            queue.incarnation = incarnation;
            queue.inFlight.values().stream()
                    .filter(each -> each.durable)
                    .forEach(each -> countPossibleDuplicate(each.message));
        }
        sendUnsent(queue);
        advance(queue);
    }

    /** Handles a peer that has lost its registration. */
    public void peerLost(Peer peer) {
        if (hasStored(peer)) {
            linkDown(peer);
            dropUnstored(queue(peer));
            return;
        }
        PeerQueue queue = queues.remove(peer);
        if (queue != null) {
            dropUnstored(queue);
        }
    }
}
