package io.rotamq.replication.placement;

import io.rotamq.core.registry.RecordFields;
import io.rotamq.core.registry.Registry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads and writes the topology. A write is an attempt, based on the topology of the last {@link
 * #refresh}: callers repeat it until they see it. Any thread may read the placement and topology;
 * the rest belongs to the coordinator's thread.
 */
public final class ClusterRecords {
    private static final String SLOTS = "slots";
    private static final String PEER = "peer/";
    private static final String LIVE = "live/";
    private static final String REMOVED = "removed/";
    private static final String GROUP = "group/";

    private final RecordMirror mirror;
    private final String process = UUID.randomUUID().toString();
    private volatile Placement placement;

    /** Starts from the local copy in {@code file}; {@code wake} runs when a refresh is due. */
    public ClusterRecords(Registry registry, Path file, Runnable wake) throws IOException {
        mirror = new RecordMirror(registry, file, wake);
        placement = new Placement(read());
    }

    public Placement placement() {
        return placement;
    }

    public Topology topology() {
        return placement.topology();
    }

    public void refresh() throws IOException {
        if (mirror.refresh()) {
            placement = new Placement(read());
        }
    }

    /** The topology in the local copy of a stopped node. */
    public static Topology readCopy(Path file) throws IOException {
        return parse(RecordMirror.load(file), _ -> false);
    }

    private Topology read() {
        return parse(mirror.records(), peer -> peer.id().equals(leaseHolder(peer.node())));
    }

    private static Map<String, RecordFields> under(String prefix, Map<String, String> records) {
        Map<String, RecordFields> found = new TreeMap<>();
        records.forEach(
                (key, value) -> {
                    if (key.startsWith(prefix)) {
                        found.put(key.substring(prefix.length()), RecordFields.parse(value));
                    }
                });
        return found;
    }

    private static Topology parse(Map<String, String> records, Predicate<PeerRecord> isLive) {
        Map<String, PeerRecord> peers = new TreeMap<>();
        under(PEER, records).forEach((node, facts) -> peers.put(node, PeerRecord.of(facts)));
        Set<String> live =
                peers.values().stream()
                        .filter(isLive)
                        .map(PeerRecord::id)
                        .collect(Collectors.toSet());
        Map<GroupName, GroupRecord> groups = new LinkedHashMap<>();
        under(GROUP, records)
                .forEach(
                        (text, facts) -> {
                            GroupName name = GroupName.parse(text);
                            if (name != null) {
                                groups.put(name, GroupRecord.of(name, facts));
                            }
                        });
        int slots =
                (int) under(SLOTS, records).getOrDefault("", new RecordFields()).number("count", 0);
        Map<String, RecordFields> removed = under(REMOVED, records);
        Set<String> abandoned =
                removed.entrySet().stream()
                        .filter(peer -> peer.getValue().number("abandoned", 0) == 1)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
        return new Topology(slots, peers, live, removed.keySet(), abandoned, groups);
    }

    private String leaseHolder(String node) {
        return RecordFields.parse(mirror.remoteValue(LIVE + node)).text("id", "");
    }

    /** Whether etcd describes another cluster than the local disk does. */
    public boolean isForeign() {
        return mirror.isForeign();
    }

    /**
     * Keeps this node's record and lease in etcd.
     *
     * @return why the node is not registered yet; empty if it is
     */
    public String register(PeerRecord self) {
        if (!mirror.isCurrent()) {
            return "etcd has not answered";
        }
        String holder = leaseHolder(self.node());
        if (!holder.isEmpty() && !holder.equals(self.id())) {
            return "another running node is named " + self.node();
        }
        String lease = new RecordFields().with("id", self.id()).with("process", process).toString();
        if (!lease.equals(mirror.remoteValue(LIVE + self.node()))) {
            mirror.lease(LIVE + self.node(), lease);
        } else if (!self.equals(topology().peer(self.id()))) {
            update(self);
        }
        return topology().live().contains(self.id()) ? "" : "the node is registering in etcd";
    }

    public void update(PeerRecord peer) {
        mirror.update(PEER + peer.node(), peer.facts());
    }

    public void update(GroupRecord group) {
        mirror.update(GROUP + group.name(), group.facts());
    }

    public long version(PeerRecord peer) {
        return mirror.version(PEER + peer.node());
    }

    public long version(GroupRecord group) {
        return mirror.version(GROUP + group.name());
    }

    /** Fixes the number of slots, unless the cluster has one. */
    public void createSlots(int count) {
        if (topology().slots() == 0) {
            mirror.update(SLOTS, new RecordFields().with("count", count));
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
