package io.rotamq.server.backup;

import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.core.cluster.transfer.KnownNodes;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.DataDirectory;
import io.rotamq.replication.DirectoryRestore;
import io.rotamq.replication.RestoredDirectory;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies a backup into a store directory, and decides what this node can use of it. */
public final class Restore {
    private final Path target;
    private final @Nullable ClusterSettings cluster;
    private final @Nullable String chosen;
    private final List<String> contents = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Both in words for the operator. */
    public record Result(List<String> contents, List<String> warnings) {}

    private Restore(Path target, @Nullable ClusterSettings cluster, @Nullable String chosen) {
        this.target = target;
        this.cluster = cluster;
        this.chosen = chosen;
    }

    /**
     * Restores into a directory that is new or empty.
     *
     * @param source a backup, or the data directory of a stopped node
     * @param cluster null if the operator gave no configuration; the node then checks at its start
     * @param chosen the node whose store alone is wanted
     * @throws StoreException with the cause; the target is then as it was, or empty
     */
    public static Result run(
            Path source, Path target, @Nullable ClusterSettings cluster, @Nullable String chosen) {
        try {
            if (Files.exists(target)
                    && !(Files.isDirectory(target) && DurableFiles.list(target).isEmpty())) {
                throw new StoreException(target + " is not empty: nothing is overwritten");
            }
            return new Restore(target, cluster, chosen).copyOrUndo(source);
        } catch (IOException e) {
            throw new StoreException(
                    "cannot restore %s to %s: %s".formatted(source, target, e.getMessage()), e);
        }
    }

    private Result copyOrUndo(Path source) throws IOException {
        try {
            copy(source);
            return new Result(contents, warnings);
        } catch (IOException | StoreException e) {
            for (Path entry : DurableFiles.list(target)) {
                DurableFiles.delete(entry);
            }
            throw e;
        }
    }

    private void copy(Path source) throws IOException {
        Path store = source.resolve(target.getFileName());
        if (DataDirectory.hasReplicas(store)) {
            warnings.addAll(DirectoryRestore.run(store, target));
        } else if (Backup.isStore(store) && !Backup.isStore(source)) {
            Backup.restoreStopped(store, target);
        } else {
            Backup.restore(source, target);
        }
        Optional<RestoredDirectory> restored = RestoredDirectory.of(target);
        if (restored.isPresent()) {
            place(restored.get());
        } else if (chosen != null) {
            throw new StoreException("the backup has only one store: omit --store-of");
        } else {
            contents.add("the store of one broker");
        }
    }

    private void place(RestoredDirectory restored) throws IOException {
        warnings.addAll(restored.warnings());
        if (!restored.owner().isEmpty()) {
            contents.add(
                    "taken on %s at %s"
                            .formatted(
                                    restored.owner(),
                                    restored.time().truncatedTo(ChronoUnit.SECONDS)));
        }
        boolean replicated =
                cluster == null
                        ? restored.wasReplicated() && chosen == null
                        : cluster.enabled() && cluster.replication().replicas() > 1;
        if (replicated) {
            describeAll(restored);
        } else {
            placeOne(restored);
        }
        if (isStandalone()) {
            return;
        }
        if (!restored.slots().isEmpty()) {
            contents.add("the streams in slots " + listed(restored.slots()));
        }
        if (!restored.missing().isEmpty()) {
            warnings.add(
                    "the backup has no copy of %s: restore a backup that has one on another node, or give it up with rotamq cluster remove NODE --old-disk"
                            .formatted(listed(restored.missing())));
        }
    }

    /** The node puts each store in its place when it starts, and so knows its name for certain. */
    private void describeAll(RestoredDirectory restored) {
        if (chosen != null) {
            throw new StoreException("with replicas, every store is restored: omit --store-of");
        }
        String owner = restored.owner();
        List<String> nodes =
                Stream.concat(Stream.of(owner), restored.otherNodes().stream()).sorted().toList();
        contents.add(owner.isEmpty() ? "the store of one node" : storesOf(nodes));
        if (cluster != null && !owner.isEmpty() && !restored.knows(cluster.node())) {
            contents.add("%s takes the place of %s".formatted(cluster.node(), owner));
        }
    }

    private void placeOne(RestoredDirectory restored) throws IOException {
        String node = chosen == null ? storeForThisNode(restored) : chosen;
        if (!restored.hasStoreOf(node)) {
            throw new StoreException("the backup has no store of " + node);
        }
        List<String> others =
                Stream.concat(Stream.of(restored.owner()), restored.otherNodes().stream())
                        .filter(each -> !each.equals(node))
                        .sorted()
                        .toList();
        if (chosen == null) {
            requirePlaceFor(others, restored);
        }
        restored.keepOnlyStoreOf(node, !isStandalone());
        forgetOtherNodes();
        contents.add(node.isEmpty() ? "the store of one node" : storesOf(List.of(node)));
        if (!others.isEmpty()) {
            warnings.add(
                    "left out %s: without replicas, restore the backup on each node"
                            .formatted(storesOf(others)));
        }
        if (isStandalone() && !restored.slots().isEmpty()) {
            warnings.add("left out the cluster's streams, which a standalone broker cannot hold");
        }
    }

    /** The node would otherwise wait for the nodes of the backup, under the names that they had. */
    private void forgetOtherNodes() {
        CompletableFuture<Store.@Nullable Failure> outcome = new CompletableFuture<>();
        try (RocksDbStore store = RocksDbStore.open(StorageSettings.of(target, Sync.COMMIT))) {
            store.write(
                    KnownNodes.deletion(),
                    new Store.Commit() {
                        @Override
                        public void committed() {
                            outcome.complete(null);
                        }

                        @Override
                        public void failed(Store.Failure failure) {
                            outcome.complete(failure);
                        }
                    });
        }
        Store.Failure failure = outcome.join();
        if (failure != null) {
            throw new StoreException("cannot write to " + target + ": " + failure.message());
        }
    }

    private String storeForThisNode(RestoredDirectory restored) {
        return cluster != null && cluster.enabled() && restored.hasStoreOf(cluster.node())
                ? cluster.node()
                : restored.owner();
    }

    private void requirePlaceFor(List<String> others, RestoredDirectory restored) {
        if (cluster == null) {
            return;
        }
        String choice = ", or choose one node's store with --store-of NODE";
        if (isStandalone() && !(others.isEmpty() && restored.slots().isEmpty())) {
            throw new StoreException(
                    "the backup has a cluster's streams or several nodes' stores, and this is a"
                            + " standalone broker: restore it on a node of a cluster"
                            + choice);
        }
        if (!others.isEmpty() && !restored.hasStoreOf(cluster.node())) {
            throw new StoreException(
                    "the backup has the stores of several nodes, and none of %s: set cluster.replicas to 3%s"
                            .formatted(cluster.node(), choice));
        }
        List<String> peers = cluster.peers().listed().stream().map(Peer::name).toList();
        List<String> unplaced = others.stream().filter(node -> !peers.contains(node)).toList();
        if (!peers.isEmpty() && !unplaced.isEmpty()) {
            throw new StoreException(
                    "with one replica, no peer can take %s: set cluster.replicas to 3%s"
                            .formatted(storesOf(unplaced), choice));
        }
    }

    private boolean isStandalone() {
        return cluster != null && !cluster.enabled();
    }

    private static String storesOf(List<String> nodes) {
        return (nodes.size() == 1 ? "the store of " : "the stores of ") + listed(nodes);
    }

    private static String listed(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
