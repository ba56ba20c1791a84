package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The replication records of one cluster, by key, as etcd, a disk or a backup holds them. */
public record RecordSet(Map<String, String> values) {

    public static final RecordSet EMPTY = new RecordSet(Map.of());

    /** The prefix of the leased keys of running nodes. */
    public static final String LIVE = "live/";

    static final String VERSION = "version";
    static final String SLOTS = "slots";
    static final String SOURCES = "sources";
    static final String PEER = "peer/";
    static final String REMOVED = "removed/";
    static final String GROUP = "group/";
    static final String IMPORT = "import/";

    /** Empty if the file does not exist. */
    public static RecordSet read(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] parts = line.split(" ", 2);
                if (parts.length < 2 || versionOf(parts[1]) == 0) {
                    throw new IOException(file + " is damaged");
                }
                values.put(parts[0], parts[1]);
            }
        }
        return new RecordSet(values);
    }

    /** The first records of a new cluster; {@code slots} is 0 until it has had a stream. */
    public static RecordSet initial(
            ClusterIdentity identity, int slotCount, int slots, Iterable<GroupRecord> groups) {
        Map<String, String> values = new TreeMap<>();
        values.put(ClusterIdentity.KEY, identity.fields().with(VERSION, 1).toString());
        if (slots > 0) {
            values.put(SLOTS, slotFields(slotCount, slots).with(VERSION, 1).toString());
        }
        groups.forEach(group ->
                values.put(GROUP + group.name(), group.fields().with(VERSION, 1).toString()));
        return new RecordSet(values);
    }

    /**
     * With the founders that have yet to bring the data of a standalone broker into the cluster.
     */
    public RecordSet withImports(List<String> nodes) {
        Map<String, String> all = new TreeMap<>(values);
        nodes.forEach(
                node -> all.put(IMPORT + node, importFields(false).with(VERSION, 1).toString()));
        return new RecordSet(all);
    }

    static RecordFields importFields(boolean done) {
        return new RecordFields().with("done", done ? 1 : 0);
    }

    static RecordFields importFields(String progress) {
        return importFields(false).with("progress", progress);
    }

    /** Those of {@link #withImports} that have not finished, each with its progress. */
    Map<String, String> imports() {
        Map<String, String> unfinished = new TreeMap<>();
        under(IMPORT)
                .forEach((node, fields) -> {
                    if (fields.number("done", 0) == 0) {
                        unfinished.put(node, fields.text("progress", ""));
                    }
                });
        return unfinished;
    }

    /** Earlier releases read only the count, and create that many slots. */
    static RecordFields slotFields(int count, int total) {
        return new RecordFields().with("count", count).with("total", total);
    }

    /** The number of slots over which streams without a slot map are spread; 0 without slots. */
    public int slotCount() {
        return (int) RecordFields.parse(values.getOrDefault(SLOTS, "")).number("count", 0);
    }

    /** 0 for a value that is not copied to disks. */
    static long versionOf(String value) {
        return RecordFields.parse(value).number(VERSION, 0);
    }

    /** The content of a file for {@link #read}. */
    String text() {
        return values.entrySet().stream()
                .map(record -> record.getKey() + " " + record.getValue() + "\n")
                .collect(Collectors.joining());
    }

    public ClusterIdentity identity() {
        return ClusterIdentity.parse(values.getOrDefault(ClusterIdentity.KEY, ""));
    }

    /**
     * Whether the other cluster is only a few of this one's nodes that started with empty disks and
     * an empty etcd. Any other difference is a misconfiguration, which must not stop a cluster.
     */
    public boolean supersedes(RecordSet other) {
        Set<String> own = topology().peers().keySet();
        Topology theirs = other.topology();
        return other.identity().created() > identity().created()
                && !other.identity().isRestored()
                && theirs.peers().size() < Math.min(own.size(), Math.max(2, theirs.replicas()))
                && own.containsAll(theirs.peers().keySet());
    }

    /** Without leases, so no peer is live. */
    public Topology topology() {
        return topology(_ -> false);
    }

    Topology topology(Predicate<PeerRecord> isLive) {
        Map<String, PeerRecord> peers = new TreeMap<>();
        under(PEER).forEach((node, fields) -> peers.put(node, PeerRecord.of(fields)));
        Set<String> live =
                peers.values().stream()
                        .filter(isLive)
                        .map(PeerRecord::id)
                        .collect(Collectors.toSet());
        Map<GroupName, GroupRecord> groups = new LinkedHashMap<>();
        under(GROUP)
                .forEach((text, fields) -> {
                    GroupName name = GroupName.parse(text);
                    if (name != null) {
                        groups.put(name, GroupRecord.of(name, fields));
                    }
                });
        int slots =
                (int)
                        RecordFields.parse(values.getOrDefault(SLOTS, ""))
                                .number("total", slotCount());
        Map<String, RecordFields> removed = under(REMOVED);
        Set<String> abandoned =
                removed.entrySet().stream()
                        .filter(peer -> peer.getValue().number("abandoned", 0) == 1)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
        return new Topology(slots, peers, live, removed.keySet(), abandoned, groups);
    }

    /** By the rest of their keys. */
    Map<String, RecordFields> under(String prefix) {
        Map<String, RecordFields> found = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), RecordFields.parse(value));
            }
        });
        return found;
    }
}
