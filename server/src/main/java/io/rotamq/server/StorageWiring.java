package io.rotamq.server;

import io.rotamq.api.ApiModule;
import io.rotamq.api.Nodes;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.Node;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.replication.Replication;
import io.rotamq.server.backup.ClusterBackup;
import io.rotamq.server.cluster.folder.NodeServices;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.group.sharing.NodeSharing;
import io.rotamq.server.group.sharing.StoredRules;
import io.rotamq.server.stream.StreamService;
import io.rotamq.server.stream.lifecycle.StreamLifecycle;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the store, with the cluster membership that may replicate it, and restores a node from it.
 *
 * @param data null if storage is disabled, which a node of a cluster cannot do
 * @param membership null on a standalone broker
 */
record StorageWiring(
        Configuration configuration,
        @Nullable DataStore data,
        @Nullable ClusterMembership membership) {

    /**
     * @param waiting is told how to find out what the opening waits for
     */
    static StorageWiring open(
            Configuration configuration, StoreOpener opener, Consumer<Supplier<String>> waiting)
            throws StartException {
        String version = Broker.class.getPackage().getImplementationVersion();
        ClusterMembership membership =
                ClusterMembership.open(configuration, version == null ? "development" : version);
        ClusterReplication replication = membership == null ? null : membership.replication();
        if (replication != null) {
            NodeServices services = NodeServices.of(configuration);
            waiting.accept(() ->
                    Stream.of(
                                    replication.running().map(Replication::awaited).orElse(""),
                                    services.problem())
                            .filter(text -> !text.isEmpty())
                            .collect(Collectors.joining("; ")));
        }
        try {
            DataStore data = DataStore.open(configuration, opener, replication);
            UnpackedLibraries.delete(); // RocksDB is among them if the data directory is noexec
            return new StorageWiring(configuration, data, membership);
        } catch (StartException e) {
            if (membership != null) {
                membership.close();
            }
            throw e;
        }
    }

    /** The store as the core uses it. */
    @Nullable Store coreStore() {
        if (data == null) {
            return null;
        }
        return membership == null ? data.store() : membership.guard(data.store());
    }

    /** The configured sharing rules, and the stored runtime rules. */
    NodeSharing sharing(Node node) throws StartException {
        SharingRules configured = configuration.sharing().rules();
        return data == null
                ? NodeSharing.restored(node, configured, StoredRules.NONE)
                : data.sharing(node, configured);
    }

    /** Before the recovery, so that streams capture the wills that it publishes. */
    StreamService openStreams(Node node, StreamLifecycle lifecycle) throws StartException {
        StreamService streams = new StreamService(node.streams(), configuration.streams());
        try {
            if (data != null) {
                node.streams().delayed().limits(configuration.delayed());
                lifecycle.open(
                        data.store(), data.logStore(), data.logs(), data.slots(), this::reportCopy);
                streams.deadLetters()
                        .enable(
                                node.deadLetterStore(),
                                configuration.node().data().toFile().getTotalSpace());
            }
        } catch (StoreException e) {
            throw new StartException(
                    "storage: " + configuration.storeDirectory() + ": " + e.getMessage(), e);
        }
        return streams;
    }

    private void reportCopy(String progress) {
        Optional.ofNullable(membership)
                .map(ClusterMembership::replication)
                .flatMap(ClusterReplication::running)
                .ifPresent(replication -> replication.reportCopy(progress));
    }

    List<ApiModule> backups(Nodes nodes) {
        if (membership == null) {
            return List.of();
        }
        DataStore store = Objects.requireNonNull(data);
        ClusterReplication replication = Objects.requireNonNull(membership.replication());
        ClusterBackup backup =
                new ClusterBackup(
                        nodes,
                        store.unreplicated(),
                        replication::running,
                        configuration.storeDirectory().resolveSibling("backup-in-progress"));
        store.backUpWith(backup);
        return List.of(backup);
    }

    /** See {@link Replication#awaitImports}. */
    boolean awaitImports() throws IOException {
        ClusterReplication replication = membership == null ? null : membership.replication();
        return replication != null && replication.awaitImports();
    }

    void recover(Node node) throws StartException {
        if (data != null) {
            data.recover(node);
        }
    }
}
