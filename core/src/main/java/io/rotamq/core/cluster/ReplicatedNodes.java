package io.rotamq.core.cluster;

import io.rotamq.core.cluster.adoption.AdoptionMessage;
import io.rotamq.core.cluster.adoption.HandOverCompletion;
import io.rotamq.core.cluster.adoption.InDoubtDeliveries;
import io.rotamq.core.cluster.adoption.RegistryCompleteness;
import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.Peers;
import io.rotamq.core.cluster.ownership.RecoveredGroups;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.Receipts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates recovery and retirement among the nodes' stores, including this one's. A lost node
 * comes back, restarted or adopted, unless an operator removes it, so its peers wait for it. Any
 * thread.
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
    private final HandOverCompletion completion;
    private BiConsumer<String, String> fetchRequests = (_, _) -> {};
    private BiConsumer<String, AdoptionMessage> transferSignals = (_, _) -> {};
    private final RecoveredGroups recovered;

    ReplicatedNodes(Cluster cluster, LocalNode node, Peers peers, RegistryAnnouncer announcer) {
        this.cluster = cluster;
        this.membership = cluster.membership();
        this.node = node;
        this.peers = peers;
        this.announcer = announcer;
        this.recovered = new RecoveredGroups(membership);
        this.completeness =
                new RegistryCompleteness(
                        cluster.ports().node(),
                        cluster.ports().registry(),
                        cluster.knownNodes()::names);
        this.inDoubt = new InDoubtDeliveries(cluster.channels());
        this.completion =
                new HandOverCompletion(
                        cluster.channels(),
                        announcer,
                        new RetiringNode(),
                        cluster.ports().incarnation());
        cluster.channels().listen(Channels.ADOPTION, this::received);
    }

    /** The receipts of QoS 2 messages. */
    public Receipts receipts() {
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
        if (cluster.membership().isComplete()) {
            return null;
        }
        List<String> awaited = completeness.below(RegistryCompleteness.Level.COMPLETE);
        return "waiting for the sessions of "
                + (awaited.isEmpty() ? "the other nodes" : String.join(", ", awaited));
    }

    /** Whether every store is in use, and has its records back in the registry. */
    public boolean areAllRegistered() {
        return lost().isEmpty()
                && completeness.below(RegistryCompleteness.Level.IN_DOUBT).isEmpty();
    }

    public InDoubtDeliveries inDoubt() {
        return inDoubt;
    }

    /** Whether another node has a store that it has not handed over. */
    public boolean contains(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.hasStore();
    }

    /**
     * Whether a node cannot be heard now, but is registered or has a store.
     *
     * @param scope tests the {@linkplain Receipts#scope hash} of its name
     */
    public boolean isAway(LongPredicate scope) {
        if (!membership.isComplete()) {
            return true;
        }
        return membership.liveOrLost().stream()
                .filter(this::isSilent)
                .map(Peer::name)
                .mapToLong(Receipts::scope)
                .anyMatch(scope);
    }

    private boolean isSilent(Peer peer) {
        return !peer.isReachable()
                || cluster.ports().link().silence(peer.name()) > cluster.settings().takeoverWait();
    }

    /** Whether the registry shows this node's store. */
    public boolean isAnnounced() {
        return announcer.isStoreAnnounced();
    }

    /** The nodes that have lost their lease without handing their stores over, sorted. */
    public List<String> lost() {
        return peers.all().stream()
                .filter(peer -> peer.hasStore() && !peer.isLive())
                .map(Peer::name)
                .sorted()
                .toList();
    }

    /** Whether a node is not registered, and the others wait for its store. */
    public boolean isMissing(String name) {
        return !membership.isLive(name)
                && (contains(name)
                        || completeness.below(RegistryCompleteness.Level.COMPLETE).contains(name));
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

    /** Sets the listener for answers about transfers; before the node joins. */
    public void onTransferSignal(BiConsumer<String, AdoptionMessage> listener) {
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
        if (membership.isLast() && !membership.isAdopted()) {
            return handedOver;
        }
        return completion.proceed(
                shard,
                handedOver
                        && membership.isComplete()
                        && !membership.isLast()
                        && recovered.isDone()
                        && (shard > 0 || cluster.retained().hasSentDigests()));
    }

    /** On the first shard. */
    void tick(long now, Journal journal) {
        inDoubt.tick(name -> membership.isComplete() && !contains(name));
        completion.tick(now);
        if (cluster.settings().replicated() && membership.isComplete()) {
            cluster.knownNodes().markObsolete();
        }
        List<String> stores = peers.all().stream().filter(Peer::hasStore).map(Peer::name).toList();
        Set<String> described = completeness.described();
        cluster.knownNodes().update(stores, described, journal);
        cluster.transfers().release(described::contains, journal);
        boolean healthy =
                membership.isComplete()
                        && !cluster.isOutdated()
                        && !journal.isUnavailable()
                        && membership.liveOrLost().stream()
                                .allMatch(peer -> peer.isStaying() && peer.isReachable());
        receipts.expire(now, healthy, journal);
    }

    private void received(String from, byte[] body) {
        AdoptionMessage message = AdoptionMessage.parse(body);
        if (message == null) {
            return;
        }
        switch (message.type()) {
            case AdoptionMessage.FETCH_SESSION -> fetchRequests.accept(from, message.text());
            case AdoptionMessage.RECEIPT_QUERY ->
                    afterCommitsIf(_ -> true, () -> answerQuery(from, message));
            case AdoptionMessage.RECEIPT_FOUND -> inDoubt.answered(from, message.number(), true);
            case AdoptionMessage.RECEIPT_MISSING -> inDoubt.answered(from, message.number(), false);

            case AdoptionMessage.RETIRE_REQUEST -> grantRetirement(peers.get(from), message);
            case AdoptionMessage.RETIRE_GRANTED -> completion.granted(from, message);
            case AdoptionMessage.TRANSFER_QUERY -> answerTransferQuery(from, message);
            case AdoptionMessage.TRANSFER_COMMITTED, AdoptionMessage.TRANSFER_REFUSED ->
                    transferSignals.accept(from, message);
            default -> {} // a signal of a newer version
        }
    }

    private void answerQuery(String from, AdoptionMessage query) {
        boolean found = receipts.contains(Receipts.scope(from), query.number());
        query.reply(found ? AdoptionMessage.RECEIPT_FOUND : AdoptionMessage.RECEIPT_MISSING)
                .send(cluster.channels(), from);
    }

    private void answerTransferQuery(String from, AdoptionMessage query) {
        boolean found = cluster.transfers().hasReceipt(from, query.number());
        query.reply(found ? AdoptionMessage.TRANSFER_COMMITTED : AdoptionMessage.TRANSFER_REFUSED)
                .send(cluster.channels(), from);
    }

    private void grantRetirement(Peer peer, AdoptionMessage request) {
        if (membership.hasApplied(request.number()) && !inDoubt.awaits(peer.name())) {
            afterCommitsIf(
                    shard -> shard.isDoneWith(peer),
                    () ->
                            request.reply(AdoptionMessage.RETIRE_GRANTED)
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
        cluster.onEveryShard(shard -> {
            if (condition.test(shard)) {
                shard.afterCommit(countDown);
            }
        });
    }

    private final class RetiringNode implements HandOverCompletion.Host {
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
