package io.rotamq.replication.placement;

import static io.rotamq.replication.placement.RecordSet.GROUP;
import static io.rotamq.replication.placement.RecordSet.LIVE;
import static io.rotamq.replication.placement.RecordSet.PEER;
import static io.rotamq.replication.placement.RecordSet.REMOVED;
import static io.rotamq.replication.placement.RecordSet.SLOTS;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the topology. A write is an attempt, based on the topology of the last {@link
 * #refresh}: callers repeat it until they see it. Any thread may read the placement and topology;
 * the rest belongs to the coordinator's thread.
 */
public final class ClusterRecords {
    private static final String CANDIDATE = "candidate/";

    private final RecordMirror mirror;
    private final String process = UUID.randomUUID().toString();
    private final Runnable wake;
    private final Set<UUID> opening = ConcurrentHashMap.newKeySet();
    private volatile Placement placement;
    private volatile ClusterIdentity identity;
    private volatile boolean replacedDisk;
    private volatile int slotCount;
    private volatile Map<String, String> imports = Map.of();

    /** Starts from the local copy in {@code file}; {@code wake} runs when a refresh is due. */
    public ClusterRecords(Registry registry, Path file, RecordSet backup, Runnable wake)
            throws IOException {
        this.wake = wake;
        mirror = new RecordMirror(registry, file, backup, wake);
        placement = new Placement(read());
        identity = mirror.local().identity();
    }

    /** Of the local disk's cluster; its id is empty until the node has joined one. Any thread. */
    public ClusterIdentity identity() {
        return identity;
    }

    public Placement placement() {
        return placement;
    }

    public Topology topology() {
        return placement.topology();
    }

    public void refresh() throws IOException {
        if (mirror.refresh()) {
            identity = mirror.local().identity();
            placement = new Placement(read());
        }
        for (GroupRecord group : topology().groups().values()) {
            if (opening.remove(group.id()) && group.unused()) {
                update(group.used());
            }
        }
    }

    /**
     * Whether a group may acknowledge writes. If it is still {@linkplain GroupRecord#unused
     * unused}, the next refresh tries to change that. Any thread.
     */
    public boolean tryUse(GroupRecord group) {
        if (group.unused() && opening.add(group.id())) {
            wake.run();
        }
        return !group.unused();
    }

    private Topology read() {
        slotCount = mirror.local().slotCount();
        imports = mirror.local().imports();
        return mirror.local().topology(peer -> peer.id().equals(leaseHolder(peer.node())));
    }

    private String leaseHolder(String node) {
        return RecordFields.parse(mirror.remoteValue(LIVE + node)).text("id", "");
    }

    /** Null unless etcd describes another cluster than the local disk does. */
    public @Nullable ClusterConflict conflict(String node) {
        if (!mirror.isForeign()) {
            return null;
        }
        if (mirror.isSuperseded()) {
            return mayJoinRecovery(node)
                    ? new ClusterConflict.RecoveredByAnother()
                    : new ClusterConflict.Superseded();
        }
        return mirror.supersedesRemote()
                ? new ClusterConflict.Supersedes(
                        mirror.remote().identity(), mirror.recoversRemote())
                : new ClusterConflict.Unrelated();
    }

    /** Not once the node has run in the new cluster: this disk would replace its newer store. */
    private boolean mayJoinRecovery(String node) {
        return identity.id().equals(mirror.remoteValue(ClusterIdentity.RECOVERING_KEY))
                && (identity.id().equals(mirror.remoteIdentity())
                        || mirror.remoteValue(PEER + node).isEmpty());
    }

    /** Whether the topology has all of etcd's records. */
    public boolean isCurrent() {
        return mirror.isCurrent();
    }

    /** The {@link RecoveryPlan#sources} that the cluster started from; none if it had no plan. */
    public Map<GroupName, String> sources() {
        return RecoveryPlan.sourcesIn(mirror.local());
    }

    /** Whether neither this node nor etcd has a cluster's identity. */
    public boolean needsFounder() {
        return mirror.hasAnswered()
                && identity.id().isEmpty()
                && mirror.remoteValue(ClusterIdentity.KEY).isEmpty();
    }

    /** Whether etcd shows no sign of a node that is writing its records back. */
    public boolean isEtcdEmpty() {
        return mirror.remoteIdentity().isEmpty() && mirror.remote().under(PEER).isEmpty();
    }

    /** Offers this node as the founder of a cluster; returns all candidates, by node. */
    public Map<String, FoundingNode> candidates(String node, FoundingNode self) {
        mirror.lease(CANDIDATE + node, self.fields().with("process", process).toString());
        Map<String, FoundingNode> all = new TreeMap<>();
        mirror.remote()
                .under(CANDIDATE)
                .forEach((name, fields) -> all.put(name, FoundingNode.of(fields)));
        return all;
    }

    /** Takes the next step in creating a cluster; false if another node has begun. */
    public boolean found(RecordSet initial) {
        mirror.publish(initial);
        return mirror.remoteIdentity().isEmpty()
                || mirror.remoteIdentity().equals(initial.identity().id());
    }

    /** Whether this process has replaced the record of an earlier disk of its node. Any thread. */
    public boolean hasReplacedDisk() {
        return replacedDisk;
    }

    /**
     * Keeps this node's record and lease in etcd.
     *
     * @return why the node is not registered yet; empty if it is
     */
    public String register(PeerRecord self) {
        if (!mirror.isCurrent()) {
            return mirror.hasAnswered()
                    ? "etcd has no cluster records yet"
                    : "etcd has not answered";
        }
        String holder = leaseHolder(self.node());
        if (!holder.isEmpty() && !holder.equals(self.id())) {
            return "another running node is named " + self.node();
        }
        String lease = new RecordFields().with("id", self.id()).with("process", process).toString();
        if (!lease.equals(mirror.remoteValue(LIVE + self.node()))) {
            mirror.lease(LIVE + self.node(), lease);
        } else if (!self.equals(topology().peer(self.id()))) {
            if (topology().isRetired(self.id())) {
                replacedDisk = true;
            }
            update(self);
        }
        return topology().live().contains(self.id()) ? "" : "the node is registering in etcd";
    }

    public void update(PeerRecord peer) {
        mirror.update(PEER + peer.node(), peer.fields());
    }

    public void update(GroupRecord group) {
        mirror.update(GROUP + group.name(), group.fields());
    }

    public long version(PeerRecord peer) {
        return mirror.version(PEER + peer.node());
    }

    public long version(GroupRecord group) {
        return mirror.version(GROUP + group.name());
    }

    /** See {@link RecordSet#withImports}. Any thread. */
    public List<String> importing() {
        return List.copyOf(imports.keySet());
    }

    /** The progress of each node that is {@link #importing}. Any thread. */
    public Map<String, String> imports() {
        return imports;
    }

    public void reportImport(String node, String progress) {
        if (!imports.getOrDefault(node, progress).equals(progress)) {
            mirror.update(RecordSet.IMPORT + node, RecordSet.importFields(progress));
        }
    }

    public void finishImport(String node) {
        if (imports.containsKey(node)) {
            mirror.update(RecordSet.IMPORT + node, RecordSet.importFields(true));
        }
    }

    /** See {@link RecordSet#slotCount}. Any thread. */
    public int slotCount() {
        return slotCount;
    }

    /** Raises the number of slots to {@code total}. The first call fixes {@link #slotCount}. */
    public void requireSlots(int count, int total) {
        if (topology().slots() < total) {
            mirror.update(SLOTS, RecordSet.slotFields(slotCount > 0 ? slotCount : count, total));
        }
    }

    public void remove(String peer, boolean abandon) {
        if (!isRemoved(peer, abandon)) {
            mirror.update(REMOVED + peer, new RecordFields().with("abandoned", abandon ? 1 : 0));
        }
    }

    /** Whether a {@link #remove} has taken effect. Any thread. */
    public boolean isRemoved(String peer, boolean abandon) {
        return (abandon ? topology().abandoned() : topology().removed()).contains(peer);
    }
}
