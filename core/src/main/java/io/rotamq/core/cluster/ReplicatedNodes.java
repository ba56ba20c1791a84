package io.rotamq.core.cluster;

import io.rotamq.core.adoption.InDoubtDeliveries;
import io.rotamq.core.adoption.RegistryCompleteness;
import io.rotamq.core.adoption.Retirement;
import io.rotamq.core.adoption.Signal;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.Peers;
import io.rotamq.core.cluster.ownership.RecoveredGroups;
import io.rotamq.core.cluster.transfer.KnownNodes;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.MessageRef;
import io.rotamq.core.durable.Receipts;
import io.rotamq.core.link.Channels;
import io.rotamq.core.port.Batch;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.registry.RegistryAnnouncer;
import io.rotamq.core.share.MessageStore;
import io.rotamq.core.strategy.Message;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates adoption and retirement among nodes with replicated stores, including this one. Such
 * a node always comes back, restarted or adopted, so its peers wait for it. Any thread.
 */
public final class ReplicatedNodes {
    private final Cluster cluster;
    private final Membership membership;
    private final LocalNode node;
    private final Peers peers;
    private final RegistryAnnouncer announcer;
    private final Receipts receipts = new Receipts();
    private final InDoubtDeliveries inDoubt;
    private final RegistryCompleteness completeness;
    private final Retirement retirement;
    private BiConsumer<String, String> fetchRequests = (_, _) -> {};
    private BiConsumer<String, Signal> transferSignals = (_, _) -> {};
    private final RecoveredGroups recovered;

    ReplicatedNodes(Cluster cluster, LocalNode node, Peers peers, RegistryAnnouncer announcer) {
        this.cluster = cluster;
        this.membership = cluster.membership();
        this.node = node;
        this.peers = peers;
        this.announcer = announcer;
        this.recovered = new RecoveredGroups(membership);
        this.completeness =
                new RegistryCompleteness(cluster.ports().node(), cluster.ports().registry());
        this.inDoubt = new InDoubtDeliveries(cluster.channels());
        this.retirement =
                new Retirement(
                        cluster.channels(),
                        announcer,
                        new RetiringNode(),
                        cluster.ports().incarnation());
        cluster.channels().listen(Channels.ADOPTION, this::received);
    }

    /** Null unless this node is replicated. */
    public @Nullable Receipts receipts() {
        return cluster.settings().replicated() ? receipts : null;
    }

    /** The receipts of QoS 2 messages, which every node with a store keeps. */
    public Receipts storedReceipts() {
        return receipts;
    }

    /** Reads an entry of the kind META, before the shards run. */
    public void restoreReceipt(byte[] key, byte[] value, Set<Long> uncommitted, Batch repairs) {
        receipts.restore(key, value, uncommitted, repairs);
    }

    public RegistryCompleteness completeness() {
        return completeness;
    }

    /**
     * Why this node takes no client or publish yet; null if it does. A publish might be for
     * sessions that the registry does not describe, and a client might own one.
     */
    public @Nullable String admissionObstacle() {
        if (cluster.membership().isComplete() || !completeness.isEnabled()) {
            return null;
        }
        List<String> awaited = completeness.below(RegistryCompleteness.Level.COMPLETE);
        return "waiting for the sessions of "
                + (awaited.isEmpty() ? "the other nodes" : String.join(", ", awaited));
    }

    /** Whether every replicated store is in use, and has its records back in the registry. */
    public boolean areAllRegistered() {
        return lost().isEmpty()
                && completeness.below(RegistryCompleteness.Level.IN_DOUBT).isEmpty();
    }

    public InDoubtDeliveries inDoubt() {
        return inDoubt;
    }

    /** Whether another node has a replicated store that it has not handed over. */
    public boolean contains(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.isReplicated();
    }

    /**
     * Whether a node cannot be heard now, but is registered, awaits adoption or was lost only a
     * moment ago.
     *
     * @param scope tests the {@linkplain Receipts#scope hash} of its name
     */
    public boolean isAway(LongPredicate scope, long now) {
        if (!membership.isComplete()) {
            return true;
        }
        Stream<String> silent =
                membership.liveOrLost().stream().filter(this::isSilent).map(Peer::name);
        return Stream.concat(silent, cluster.knownNodes().expectedSoon(now).stream())
                .mapToLong(Receipts::scope)
                .anyMatch(scope);
    }

    private boolean isSilent(Peer peer) {
        return !peer.isReachable()
                || cluster.ports().link().silence(peer.name()) > cluster.settings().takeoverWait();
    }

    /** Whether the registry shows this node's replicated store, if it has one. */
    public boolean isAnnounced() {
        return !cluster.settings().replicated() || announcer.isStoreAnnounced();
    }

    /** The nodes that have lost their lease and await adoption, sorted. */
    public List<String> lost() {
        return peers.all().stream()
                .filter(peer -> peer.isReplicated() && !peer.isLive())
                .map(Peer::name)
                .sorted()
                .toList();
    }

    /** Maps each adopted node to the node that runs it. */
    public Map<String, String> adopters() {
        Map<String, String> adopters = new TreeMap<>();
        for (Peer peer : peers.all()) {
            NodeRecord record = peer.record();
            if (record != null && record.isAdopted()) {
                adopters.put(peer.name(), record.adopter());
            }
        }
        return adopters;
    }

    /** The registered process of another node; null if it has none. */
    public @Nullable NodeRecord process(String name) {
        Peer peer = peers.find(name);
        return peer == null ? null : peer.record();
    }

    /** Sets the listener for requests to fetch a session (node, client); before the node joins. */
    public void onFetchRequest(BiConsumer<String, String> listener) {
        fetchRequests = listener;
    }

    /** Sets the listener for questions and answers about transfers; before the node joins. */
    public void onTransferSignal(BiConsumer<String, Signal> listener) {
        transferSignals = listener;
    }

    /**
     * Resumes a recovered copy for another node's non-shared subscribers; before the shards run.
     */
    public void restoreForward(String peer, Message message, MessageRef ref) {
        cluster.shard(0).restoreForward(peers.get(peer), message, ref);
    }

    /** Names the groups with recovered messages that are not in their backlogs yet. */
    public void recovering(Set<String> groups) {
        if (recovered.recovering(groups)) {
            cluster.reassignKeyQueues(false);
        }
    }

    public RecoveredGroups recovered() {
        return recovered;
    }

    /** The last step of a shard's handover; true once the process may exit. */
    public boolean retire(int shard, boolean handedOver) {
        if (!cluster.settings().replicated() || (membership.isLast() && !membership.isAdopted())) {
            return handedOver;
        }
        return retirement.proceed(
                shard,
                handedOver
                        && membership.isComplete()
                        && !membership.isLast()
                        && recovered.isDone()
                        && (shard > 0 || cluster.retained().hasSentDigests()));
    }

    /** On the first shard. */
    void tick(long now, @Nullable MessageStore messageStore) {
        boolean replicated = cluster.settings().replicated();
        if (!replicated && membership.isComplete()) {
            inDoubt.abandon(now, KnownNodes.FORGET_MILLIS, this::cannotTell);
        }
        inDoubt.tick(name -> replicated && membership.isComplete() && !contains(name));
        if (messageStore == null) {
            return;
        }
        Journal journal = messageStore.journal();
        cluster.transfers().tick(now, journal);
        boolean healthy = membership.isComplete() && !cluster.isOutdated();
        if (replicated) {
            retirement.tick(now);
            healthy &=
                    !journal.isUnavailable()
                            && membership.liveOrLost().stream()
                                    .allMatch(peer -> peer.isStaying() && peer.isReachable());
        } else if (healthy) {
            cluster.knownNodes().tick(now, journal);
            healthy = cluster.knownNodes().areAllReachable();
        }
        receipts.expire(now, healthy && !cluster.transfers().isOverdue(), journal);
    }

    private boolean cannotTell(String name) {
        return !contains(name) && cluster.transfers().isOlderRelease(name);
    }

    private void received(String from, byte[] body) {
        Signal signal = Signal.parse(body);
        if (signal == null || cluster.transfers().received(from, signal)) {
            return;
        }
        switch (signal.type()) {
            case Signal.FETCH_SESSION -> fetchRequests.accept(from, signal.text());
            case Signal.RECEIPT_QUERY -> afterCommitsIf(_ -> true, () -> answerQuery(from, signal));
            case Signal.RECEIPT_FOUND -> inDoubt.answered(from, signal.number(), true);
            case Signal.RECEIPT_MISSING -> inDoubt.answered(from, signal.number(), false);
            case Signal.RECEIPT_UNKNOWN -> inDoubt.unknown(from, signal.number());
            case Signal.RETIRE_REQUEST -> grantRetirement(peers.get(from), signal);
            case Signal.RETIRE_GRANTED -> retirement.granted(from, signal);
            case Signal.RELEASE_QUERY,
                    Signal.TRANSFER_QUERY,
                    Signal.TRANSFER_COMMITTED,
                    Signal.TRANSFER_REFUSED,
                    Signal.TRANSFER_UNKNOWN ->
                    transferSignals.accept(from, signal);
            default -> {} // a signal of a newer version
        }
    }

    private void answerQuery(String from, Signal query) {
        boolean found = receipts.contains(Receipts.scope(from), query.number());
        int missing = cluster.shard(0).hasStore() ? Signal.RECEIPT_MISSING : Signal.RECEIPT_UNKNOWN;
        query.reply(found ? Signal.RECEIPT_FOUND : missing).send(cluster.channels(), from);
    }

    private void grantRetirement(Peer peer, Signal request) {
        if (membership.hasApplied(request.number()) && !inDoubt.awaits(peer.name())) {
            afterCommitsIf(
                    shard -> shard.isDoneWith(peer),
                    () ->
                            request.reply(Signal.RETIRE_GRANTED)
                                    .send(cluster.channels(), peer.name()));
        }
    }

    private void afterCommitsIf(Predicate<ClusterShard> condition, Runnable action) {
        AtomicInteger left = new AtomicInteger(node.shards());
        Journal.Action countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        action.run();
                    }
                };
        cluster.onEveryShard(
                shard -> {
                    if (condition.test(shard)) {
                        shard.afterCommit(countDown);
                    }
                });
    }

    private final class RetiringNode implements Retirement.Host {
        @Override
        public int shards() {
            return node.shards();
        }

        @Override
        public List<String> peers() {
            return membership.liveOrLost().stream().map(Peer::name).toList();
        }

        @Override
        public void afterCommits(Runnable action) {
            afterCommitsIf(_ -> true, action);
        }

        @Override
        public void repeatDigest(String peer) {
            cluster.retained().repeatDigest(peer);
        }
    }
}
