package io.rotamq.core.cluster;

import io.rotamq.core.cluster.Cluster.OwnerListener;
import io.rotamq.core.cluster.Cluster.RecordListener;
import io.rotamq.core.cluster.adoption.RegistryCompleteness;
import io.rotamq.core.cluster.adoption.RegistryCompleteness.Level;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.MembershipIndex;
import io.rotamq.core.cluster.membership.RemoteRoutes;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.plaingroup.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the registry's snapshots and changes by kind of key: other nodes' records to the
 * index, this node's to the announcer, and the rest to the listeners. Runs on the registry's
 * thread.
 */
final class RegistryWatcher implements Registry.Watcher {
    private final Cluster cluster;
    private final Membership membership;
    private final MembershipIndex index;
    private final RegistryAnnouncer announcer;
    private volatile boolean hasSnapshot;
    private volatile boolean applying;

    // Set before the watch starts.
    @Nullable OwnerListener ownerListener;
    RecordListener ruleListener = RecordListener.NONE;
    RecordListener streamListener = RecordListener.NONE;
    RecordListener accessListener = RecordListener.NONE;
    Registry.@Nullable Watcher presence;

    RegistryWatcher(Cluster cluster, MembershipIndex index, RegistryAnnouncer announcer) {
        this.cluster = cluster;
        this.membership = cluster.membership();
        this.index = index;
        this.announcer = announcer;
    }

    @Override
    public void snapshot(List<Entry> all, long revision) {
        applying = true;
        accessListener.snapshot(all, revision); // before any client is admitted
        // A fleet's users may be most of the entries, and each pass below parses every key.
        List<Entry> entries =
                all.stream()
                        .filter(entry -> !entry.key().startsWith(RegistryKey.ACCESS_PREFIX))
                        .toList();
        // Other nodes may have refilled the registry beyond its old revision.
        boolean wiped = completeness().snapshot(entries) || revision < membership.revision();
        if (!hasSnapshot
                && cluster.settings().replicated()
                && completeness().own() == Level.COMPLETE) {
            cluster.knownNodes().markObsolete();
        }
        index.snapshot(entries, wiped);
        if (wiped) {

            cluster.barrier().forgetRevisions();
            cluster.onEveryShard(ClusterShard::registryWiped);
        }
        streamListener.snapshot(entries, revision);
        membership.applied(revision);

        List<Entry> own = new ArrayList<>();
        List<Entry> owners = new ArrayList<>();
        List<Entry> rules = new ArrayList<>();
        for (Entry entry : entries) {
            RegistryKey key = RegistryKey.parse(entry.key());
            if (key instanceof RegistryKey.OfOwner) {
                owners.add(entry);
            } else if (isRuleKey(key)) {
                rules.add(entry);
            } else if (membership.self().equals(MembershipIndex.node(key))) {
                own.add(entry);
            }
        }
        announcer.snapshot(own, revision).forEach(RemoteRoutes::workerAgeChanged);
        if (ownerListener != null) {
            boolean missedWipe = !hasSnapshot && completeness().own() != Level.COMPLETE;

            ownerListener.snapshot(owners, revision, wiped || missedWipe);
        }
        ruleListener.snapshot(rules, revision);
        if (presence != null) {
            presence.snapshot(entries, revision);
        }
        // Last, or a node or a session that has not been applied yet would count as gone.
        membership.outdated(null);
        hasSnapshot = true;
        applying = false;
        if (own.stream().noneMatch(this::isRegistration)) {
            noteLostRegistration();
        }
        own.forEach(this::noteRegistration);
        checkCompleteness();
        cluster.reassignKeyQueues(false);
        cluster.barrier().report(membership.liveNodes());
        membership.changed();
    }

    private boolean isRegistration(Entry own) {
        return RegistryKey.parse(own.key()) instanceof RegistryKey.OfNode
                && NodeRecord.parse(own.value()).incarnation() == cluster.ports().incarnation();
    }

    /** Other nodes may have taken over the key queues meanwhile. */
    private void noteLostRegistration() {
        if (cluster.replicated().recovered().unregistered()) {
            cluster.reassignKeyQueues(true);
        }
    }

    private void noteRegistration(Entry own) {
        if (isRegistration(own) && cluster.replicated().recovered().registered()) {
            // Only now does it know every node that may have been the owner meanwhile.
            cluster.reassignKeyQueues(true);
        }
    }

    /** Periodic work, on the first shard. */
    void tick() {
        checkCompleteness();
    }

    private RegistryCompleteness completeness() {
        return cluster.replicated().completeness();
    }

    /** Any thread, since the disks' list of nodes changes too. */
    private void checkCompleteness() {
        if (!membership.isComplete()
                && hasSnapshot
                && completeness().below(Level.COMPLETE).isEmpty()
                && !applying) {
            membership.markComplete();
            cluster.reassignKeyQueues(false);
        }
    }

    private static boolean isRuleKey(@Nullable RegistryKey key) {
        return key instanceof RegistryKey.OfRule || key instanceof RegistryKey.OfRules;
    }

    @Override
    public void changed(List<Change> changes, long revision) {
        accessListener.changed(changes, revision);
        index.changed(changes);
        streamListener.changed(changes, revision);
        if (presence != null) {
            presence.changed(changes, revision);
        }
        membership.applied(revision);
        List<Change> rules = new ArrayList<>(0);
        Set<String> changedNodes = new TreeSet<>();
        for (Change change : changes) {
            RegistryKey key = RegistryKey.parse(change.key());
            String node = MembershipIndex.node(key);
            if (node != null) {
                changedNodes.add(node);
            }
            if (key instanceof RegistryKey.OfStore(String name)
                    && change instanceof Change.Removed
                    && !name.equals(membership.self())) {
                cluster.storeRemoved(name);
            } else if (key instanceof RegistryKey.OfOwner && ownerListener != null) {
                ownerListener.changed(change, revision);
            } else if (isRuleKey(key)) {
                rules.add(change);
            } else if (change instanceof Change.Removed && membership.self().equals(node)) {
                if (key instanceof RegistryKey.OfNode) {
                    noteLostRegistration();
                }
                announcer.removed(change.key(), revision);
            } else if (change instanceof Change.Written(Entry entry)
                    && membership.self().equals(node)) {
                noteRegistration(entry);
                Worker worker = announcer.observed(entry);
                if (worker != null) {
                    RemoteRoutes.workerAgeChanged(worker);
                }
            }
        }
        if (!rules.isEmpty()) {
            ruleListener.changed(rules, revision);
        }
        // Last, because a marker vouches for the records before it.
        changes.forEach(completeness()::changed);
        checkCompleteness();
        if (!changedNodes.isEmpty()) {
            cluster.barrier().report(changedNodes);
        }
        membership.changed();
    }

    @Override
    public void outdated(String reason) {
        membership.outdated(reason);
        if (presence != null) {
            presence.outdated(reason);
        }
    }

    @Override
    public void leaseLost() {
        noteLostRegistration();
        announcer.leaseLost();
    }
}
