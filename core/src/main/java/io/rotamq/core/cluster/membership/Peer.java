package io.rotamq.core.cluster.membership;

import io.rotamq.core.cluster.link.DuplicateFilter;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.MessageIds;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.LogSubject;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of another node of the cluster. State that comes from the registry changes under the
 * monitor of {@link MembershipIndex}; any thread may read the flags and workers.
 */
public final class Peer implements LogSubject {
    /** The feature level from which every node has a store with receipts. */
    private static final int RECEIPTS_LEVEL = 6;

    private final String name;
    private final DuplicateFilter duplicates = new DuplicateFilter();
    private final Map<String, RemoteSession> workers = new ConcurrentHashMap<>();
    private final Set<RemoteSession> paused = ConcurrentHashMap.newKeySet();
    private final Map<String, RemoteSession> keyQueues = new ConcurrentHashMap<>();

    /**
     * Answers that the link has not accepted yet: the peer's stream to this node can be up before
     * this node's stream to the peer. Guarded by this.
     */
    private final Deque<Frame.Answer> unsentAnswers = new ArrayDeque<>(0);

    /** Groups by the names used in its frames. Confined to the peer's link thread. */
    private final Map<String, Group> groups = new HashMap<>(0);

    /** The latest messages received from it for non-shared subscribers. */
    private final MessageIds received = new MessageIds();

    private final AtomicInteger recoveredCopies = new AtomicInteger();

    /** Its plain filters in this node's routes. Guarded by the index. */
    final Set<TopicFilter> routes = new HashSet<>();

    /** Its bit in a route's set of peers; -1 while it has none. */
    volatile int slot = -1;

    /** Written by the index. */
    volatile boolean hasStore;

    /** Its latest registered incarnation. Guarded by the index. */
    long process;

    /** The revision at which it registered. Written by the index. */
    long registered;

    /** The incarnation that announced a graceful shutdown. */
    private volatile long leaving;

    private volatile boolean slowDisk;

    /** Incremented by the index whenever the link stream goes up or down. */
    final AtomicLong stream = new AtomicLong();

    /** Orders its answers and credit updates. Confined to the peer's link thread. */
    private long sequence;

    /** Its position among all peers, in the order of their names. */
    long rank;

    private volatile @Nullable NodeRecord record;
    private volatile boolean reachable;
    private volatile boolean silent;

    /** The incarnation that the link stream is connected to. */
    private volatile long incarnation;

    /** The latest incarnation that was reachable from all shards. */
    private volatile long reached;

    Peer(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** Its current registration; null if it is not registered. */
    public @Nullable NodeRecord record() {
        return record;
    }

    void record(@Nullable NodeRecord now) {
        record = now;
    }

    public boolean isLive() {
        return record != null;
    }

    /**
     * Whether it is registered but has no route slot, so that its non-shared subscribers get
     * nothing.
     */
    public boolean lacksSlot() {
        return record != null && slot < 0;
    }

    /** Whether it is registered but the link has not reached that process yet. */
    boolean isExpected() {
        NodeRecord current = record;
        return current != null && current.incarnation() != reached;
    }

    /** Records that one of its processes is shutting down. */
    public void markLeaving(long incarnation) {
        leaving = incarnation;
    }

    /** Whether it has said that its disk is far slower than those of the others. */
    public boolean hasSlowDisk() {
        return slowDisk;
    }

    /** Any thread. */
    public void setSlowDisk(boolean slow) {
        slowDisk = slow;
    }

    /** Whether its latest process announced a graceful stop. */
    public boolean hasLeft() {
        return leaving != 0 && leaving == incarnation;
    }

    /** Whether it is registered and neither shutting down nor adopted. */
    public boolean isStaying() {
        NodeRecord current = record;
        return current != null && current.incarnation() != leaving && !current.isAdopted();
    }

    /** Whether all shards may send to it. */
    public boolean isReachable() {
        return reachable;
    }

    /** Whether the link has gone neither down nor up since that stream started. */
    public boolean isOnStream(long number) {
        return stream.get() == number;
    }

    void reachable(boolean now) {
        if (now) {
            reached = incarnation;
        }
        reachable = now;
    }

    public long incarnation() {
        return incarnation;
    }

    void incarnation(long process) {
        incarnation = process;
    }

    /** Records an answer time-out. */
    public void markSilent() {
        silent = true;
    }

    /** Whether it missed an answer time-out and has sent nothing since. */
    public boolean isSilent() {
        return silent;
    }

    /** Records that a frame was received from it. */
    public void markResponsive() {
        if (silent) {
            silent = false;
        }
    }

    /**
     * Sends an answer now, or later with {@link #retryAnswers}. A lost answer would leave the
     * message in doubt, and the peer might deliver it twice.
     */
    public void answer(Link link, Frame.Answer answer) {
        if (link.send(name, answer) != Link.Sent.QUEUED) {
            queueAnswer(answer);
        }
    }

    private synchronized void queueAnswer(Frame.Answer answer) {
        if (unsentAnswers.size() >= RequestIds.MAXIMUM_IN_FLIGHT) {
            unsentAnswers.remove();
        }
        unsentAnswers.add(answer);
    }

    public synchronized void retryAnswers(Link link) {
        while (!unsentAnswers.isEmpty()
                && link.send(name, unsentAnswers.element()) == Link.Sent.QUEUED) {
            unsentAnswers.remove();
        }
    }

    /** Whether it has a store that it has not handed over. */
    public boolean hasStore() {
        return hasStore;
    }

    /**
     * Whether a QoS 2 message that it leaves unanswered can be decided later. That holds after it
     * has retired too, since it then accepts none.
     */
    public boolean keepsReceipts() {
        NodeRecord current = record;
        return hasStore || (current != null && current.featureLevel() >= RECEIPTS_LEVEL);
    }

    /** Whether it is registered, or publishes still match its non-shared subscriptions. */
    public boolean hasRoutes() {
        return slot >= 0;
    }

    /** The unconfirmed copies for its non-shared subscribers that an earlier process has stored. */
    public AtomicInteger recoveredCopies() {
        return recoveredCopies;
    }

    /** The sequence number of its next answer or credit update. */
    public long nextSequence() {
        return ++sequence;
    }

    public Map<String, Group> groupCache() {
        return groups;
    }

    public MessageIds received() {
        return received;
    }

    public DuplicateFilter duplicates() {
        return duplicates;
    }

    /** Its workers by {@link #key}. Written by the index. */
    public Map<String, RemoteSession> workers() {
        return workers;
    }

    /** The key queues that it owns, by group name. Written by the shards that own the groups. */
    public Map<String, RemoteSession> keyQueues() {
        return keyQueues;
    }

    static String key(String group, String clientId) {
        return group + RegistryKey.SEPARATOR + clientId;
    }

    void pause(RemoteSession session) {
        paused.add(session);
    }

    /** Removes and returns its paused workers; none while it is silent or unreachable. */
    List<RemoteSession> resumable() {
        if (paused.isEmpty() || silent || !reachable) {
            return List.of();
        }
        List<RemoteSession> all = new ArrayList<>(paused);
        all.forEach(paused::remove);
        // A deterministic order keeps simulations reproducible.
        all.sort(
                Comparator.comparingLong(RemoteSession::joined)
                        .thenComparing(RemoteSession::clientId));
        return List.copyOf(all);
    }

    @Override
    public void logFields(BiConsumer<String, String> fields) {
        fields.accept("peer", name);
    }

    @Override
    public String toString() {
        return name;
    }
}
