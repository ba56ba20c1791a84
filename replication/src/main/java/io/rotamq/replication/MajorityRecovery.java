package io.rotamq.replication;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.replication.placement.Topology;
import io.rotamq.storage.Backup;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a cluster again from the surviving replicas, after it has lost a majority. The operator's
 * request is a file in one node's data directory, so it reaches a running and a stopped node alike.
 * The node moves its data aside, restores from it and takes the old cluster out of etcd. The other
 * nodes notice that, and do the same with theirs.
 */
public final class MajorityRecovery {
    static final String ADVICE =
            "the disks of a majority were replaced: put them back, or run rotamq cluster recover on"
                    + " a node that still has its data";

    private static final String KEPT = "before-recovery-";
    private static final Duration RECENT = Duration.ofHours(1);
    private static final Logger LOG = LoggerFactory.getLogger(MajorityRecovery.class);

    private MajorityRecovery() {}

    /** Holds the name of the directory for the old data. */
    private static Path requestFile(Path store) {
        return store.resolveSibling("recover");
    }

    /** Whether some group has replicas left, but too few to elect a leader ever again. */
    static boolean isNeeded(Topology topology) {
        return topology.groups().values().stream()
                .anyMatch(group ->
                        !topology.isVacant(group.name()) && topology.hasLostMajority(group));
    }

    /** Whether the node of that store has yet to carry out a request. */
    public static boolean isRequested(Path store) {
        return Files.exists(requestFile(store));
    }

    /**
     * Records the request, and returns the directory that will keep the present data.
     *
     * @param force also if the node's records show no lost majority
     * @throws IOException with the reason if it is refused
     */
    public static Path request(Path store, boolean force) throws IOException {
        if (!isRequested(store)) {
            Path root = DataDirectory.rootOf(store);
            if (!SupersededData.hasVoted(root)) {
                throw new IOException(
                        root
                                + " holds no replica: run this on a node that still has its data,"
                                + " with its --config or --data");
            }
            if (!force && !isNeeded(RecordSet.read(root.resolve("records")).topology())) {
                throw new IOException(
                        "this node knows of no majority that is lost for good. Start the other"
                                + " nodes, with empty disks if need be, and try again. If they will"
                                + " never return, or their replicas are damaged, add --force");
            }
            writeRequest(store);
        }
        return keptIn(store);
    }

    private static void writeRequest(Path store) throws IOException {
        DurableFiles.write(requestFile(store), keptName(Instant.now()));
    }

    /** Such names sort by their time. */
    private static String keptName(Instant time) {
        return KEPT + time.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    }

    /**
     * Has a stopped node take part in the recovery that another has begun. Only a node that has
     * neither a vote nor anything in its store starts empty.
     */
    public static void join(StorageSettings storage) throws IOException {
        Path store = storage.directory();
        if (SupersededData.hasVoted(DataDirectory.rootOf(store))
                || !SupersededData.deleteIfEmpty(storage)) {
            writeRequest(store);
        }
    }

    /**
     * Where the node has kept its data for a recovery that makes a {@link #request} needless: one
     * that is under way, or that has just ended. An operator may well run the command on each
     * survivor, of which the later ones have joined by themselves.
     */
    public static Optional<Path> alreadyKeptIn(Path store, boolean force) throws IOException {
        Path root = DataDirectory.rootOf(store);
        Optional<Path> latest =
                DurableFiles.list(root.toAbsolutePath().resolveSibling("")).reversed().stream()
                        .filter(each -> each.getFileName().toString().startsWith(KEPT))
                        .findFirst();
        if (latest.isEmpty() || isRequested(store)) {
            return Optional.empty();
        }
        String recently = keptName(Instant.now().minus(RECENT));
        boolean justEnded =
                !force
                        && latest.get().getFileName().toString().compareTo(recently) > 0
                        && !isNeeded(RecordSet.read(root.resolve("records")).topology());
        return justEnded || isUnderWay(store) ? latest : Optional.empty();
    }

    /** A second recovery would leave out the copies that the first has yet to restore. */
    private static boolean isUnderWay(Path store) throws IOException {
        Path root = DataDirectory.rootOf(store);
        ReplicaBackup seeds = ReplicaBackup.read(root.resolve("seeds"));
        return isOfRecovery(ReplicaBackup.read(store.resolve(Backup.SLOTS)))
                || (isOfRecovery(seeds)
                        && (!seeds.copies().isEmpty()
                                || Files.exists(DataDirectory.seedOf(store))
                                || !SupersededData.hasVoted(root)));
    }

    private static boolean isOfRecovery(ReplicaBackup backup) {
        return backup.records().values().containsKey(ClusterIdentity.RECOVERED_KEY);
    }

    private static Path keptIn(Path store) throws IOException {
        String name = Files.readString(requestFile(store)).strip();
        if (!name.matches(KEPT + "\\w+")) {
            throw new IOException(
                    requestFile(store) + " is not from rotamq cluster recover: remove it");
        }
        return store.resolveSibling(name);
    }

    /**
     * Comes before a start with one replica, which a single peer implies. It would serve without
     * the other nodes' sessions, and acknowledge the messages for them.
     */
    public static void refuseWithoutReplication(Path store) throws IOException {
        for (Path directory :
                List.of(
                        store.resolve(Backup.SLOTS),
                        DataDirectory.rootOf(store).resolve("seeds"))) {
            ReplicaBackup backup = ReplicaBackup.read(directory);
            if (isOfRecovery(backup)
                    && backup.copies().keySet().stream()
                            .anyMatch(GroupName.NodeStore.class::isInstance)) {
                throw new IOException(
                        "with one replica, the recovery would leave out the sessions of the lost"
                            + " nodes: set cluster.replicas to 3, also if this is the only peer");
            }
        }
    }

    /** Carries out a request, if there is one, while nothing is open. Repeatable after a crash. */
    public static void runIfRequested(Path store) throws IOException {
        if (!isRequested(store)) {
            return;
        }
        Path old = keptIn(store).resolve(store.getFileName());
        LOG.warn(
                "Recovering the cluster from this node's replicas; the present data stays in {}",
                old.getParent());
        if (!Files.exists(DataDirectory.rootOf(old))) {
            for (Path each :
                    List.of(store, DataDirectory.seedOf(store), DataDirectory.rootOf(store))) {
                if (Files.exists(each)) {
                    DurableFiles.move(each, old.resolveSibling(each.getFileName()));
                }
            }
        }
        DurableFiles.delete(store);
        DirectoryRestore.run(old, store).forEach(LOG::warn);
        Path records = store.resolve(Backup.SLOTS).resolve("records");
        DurableFiles.write(
                records,
                Files.readString(records)
                        + ClusterIdentity.RECOVERED_KEY
                        + " "
                        + new RecordFields().with("version", 1)
                        + "\n");
        DurableFiles.delete(requestFile(store));
    }
}
