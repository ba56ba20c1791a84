package io.rotamq.replication.raft;

import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.PeerProxyMap;
import org.jspecify.annotations.Nullable;

/** The Ratis server of a node, with its replicas. One thread changes them; any may look them up. */
public final class RaftHost implements AutoCloseable {
    private static final long RECONNECT_AFTER = Duration.ofSeconds(5).toNanos();

    private static final String UUID_PATTERN = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

    private final RaftServer server;
    private final Path directory;
    private final ClientId client = ClientId.randomId();
    private final Map<UUID, Replica> replicas = new ConcurrentHashMap<>();
    private final Map<UUID, StoreStateMachine> machines = new ConcurrentHashMap<>();
    private final Map<UUID, LogCompaction> compactions = new HashMap<>();
    private final Map<String, Long> silentSince = new HashMap<>();
    private final Map<UUID, FaultHistory> faults = new ConcurrentHashMap<>();
    private final Function<UUID, StorageSettings> stores;
    private final ReplicaMonitor monitor = new ReplicaMonitor(replicas.values());
    private volatile boolean diskSlow;
    private volatile Runnable leaderChanged = () -> {};

    /**
     * Listens, and restarts the replicas that the directory holds, except those with a {@link
     * #fault}.
     *
     * @param self this peer's id, which must never be used with another directory
     * @param stores where and how each group's database is kept
     */
    public RaftHost(
            String self,
            Path directory,
            RaftEndpoint endpoint,
            Function<UUID, StorageSettings> stores)
            throws IOException {
        RatisInternals.check(RaftServer.class.getClassLoader());
        ExitUtils.disableSystemExit();
        PeerResolver.register();
        this.directory = Files.createDirectories(directory).toRealPath();
        this.stores = stores;
        removeUnfinished();
        RaftProperties properties = RatisOptions.properties(endpoint);
        // Ratis would start all replicas that it finds now, and fail as a whole if one does.
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.resolve("none").toFile()));
        server =
                RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(self))
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .setProperties(properties)
                        .setParameters(
                                RatisOptions.parameters(
                                        new RecipientCheck(self, this::running), endpoint))
                        .setStateMachineRegistry(group ->
                                machines.compute(
                                        group.getUuid(),
                                        (id, closed) ->
                                                new StoreStateMachine(
                                                        stores.apply(id),
                                                        () -> leaderChanged.run())))
                        .build();
        RaftServerConfigKeys.setStorageDir(properties, List.of(this.directory.toFile()));
        try {
            server.start();
            for (Path group : DurableFiles.list(this.directory)) {
                if (group.getFileName().toString().matches(UUID_PATTERN)) {
                    tryStart(UUID.fromString(group.getFileName().toString()));
                }
            }
        } catch (ExitUtils.ExitException e) {
            close();
            throw new IOException(
                    "cannot listen on %s:%d: %s"
                            .formatted(endpoint.host(), endpoint.port(), ReplicaFault.describe(e)),
                    e);
        } catch (IOException e) {
            close();
            throw e;
        }
        monitor.start();
    }

    private void tryStart(UUID group) {
        if (!hasFiles(group)) {
            reportMissing(group);
            return;
        }
        try {
            join(group);
        } catch (IOException | RuntimeException e) { // Ratis reports bad files in several types
            history(group).add(ReplicaFault.of(e));
        }
    }

    private FaultHistory history(UUID group) {
        return faults.computeIfAbsent(group, _ -> new FaultHistory(directory));
    }

    private @Nullable Replica running(UUID group) {
        Replica replica = replicas.get(group);
        return replica != null && replica.isRunning() ? replica : null;
    }

    /** Why a replica is stopped, or the damage that it runs with; null if neither. */
    public @Nullable ReplicaFault fault(UUID group) {
        Replica replica = replicas.get(group);
        if (replica == null) {
            FaultHistory history = faults.get(group);
            return history == null ? null : history.latest();
        }
        String damage = replica.scrub().damage();
        return damage.isEmpty() ? replica.machine().fault() : new ReplicaFault(damage, true);
    }

    /** The groups of which this node has a replica, running or not. */
    public Set<UUID> groups() {
        Set<UUID> groups = new HashSet<>(replicas.keySet());
        groups.addAll(faults.keySet());
        return groups;
    }

    /** Starts again the replicas that may recover, and stops those that have failed. */
    public void restartFailed() throws IOException {
        faults.forEach((group, history) -> {
            if (!replicas.containsKey(group) && history.isRestartDue()) {
                tryStart(group);
            }
        });
        // Second, so that the caller sees a fault before that of a failed restart replaces it.
        for (Replica replica : replicas()) {
            if (!replica.isRunning()) {
                history(replica.id())
                        .add(
                                Objects.requireNonNullElse(
                                        replica.machine().fault(), ReplicaFault.CLOSED));
                release(replica.id());
            }
        }
    }

    /** Records that a voter's replica has no files, so that it is not started empty. */
    public void reportMissing(UUID group) {
        history(group).add(new ReplicaFault(directoryOf(group) + " is missing", true));
    }

    /** Moves all that is left of a replica into a new directory, its database first. */
    public void setAside(UUID group, Path target) throws IOException {
        Path database = stores.apply(group).directory();
        release(group);
        if (Files.exists(database)) {
            DurableFiles.move(database, target.resolve("store"));
        }
        if (hasFiles(group)) {
            DurableFiles.move(directoryOf(group), target.resolve("raft"));
        }
        faults.remove(group);
    }

    /** What a crash left of a replica that was being created or deleted. */
    private void removeUnfinished() throws IOException {
        for (Path group : DurableFiles.list(directory)) {
            boolean unformatted =
                    !Files.exists(group.resolve("store"))
                            && DurableFiles.list(group.resolve("current")).stream()
                                    .allMatch(file -> file.toString().endsWith(".tmp"));
            if (unformatted || group.toString().endsWith(".deleted")) {
                DurableFiles.delete(group);
            }
        }
    }

    /** Runs on Ratis' threads when a group has another leader, or its leader becomes ready. */
    public void onLeaderChange(Runnable action) {
        leaderChanged = action;
    }

    public int port() {
        return server.getServerRpc().getInetSocketAddress().getPort();
    }

    public @Nullable Replica replica(UUID group) {
        return replicas.get(group);
    }

    public List<Replica> replicas() {
        return List.copyOf(replicas.values());
    }

    /** Starts a new group with this peer as its only voter. */
    public Replica bootstrap(UUID group) throws IOException {
        return add(
                RaftGroup.valueOf(
                        RaftGroupId.valueOf(group), PeerResolver.peer(server.getId().toString())));
    }

    /** Starts a stopped replica, or an empty one that has no vote until a leader adds it. */
    public Replica join(UUID group) throws IOException {
        return add(RaftGroup.valueOf(RaftGroupId.valueOf(group)));
    }

    public boolean hasFiles(UUID group) {
        return Files.exists(directoryOf(group));
    }

    private Path directoryOf(UUID group) {
        return directory.resolve(group.toString());
    }

    private Replica add(RaftGroup group) throws IOException {
        UUID id = group.getGroupId().getUuid();
        new ConfigurationFile(directoryOf(id).resolve("current")).prepareStart();
        try {
            manage(GroupManagementRequest.newAdd(client, server.getId(), 0, group, !hasFiles(id)));
        } catch (IOException | RuntimeException e) { // rethrown
            StoreStateMachine machine = machines.remove(id);
            if (machine != null) {
                machine.closeAfterFailedStart();
            }
            throw e;
        }
        RaftServer.Division division = server.getDivision(group.getGroupId());
        JointConfiguration.restoreVote(division);
        Replica replica = new Replica(division);
        try {
            DurableFiles.sync(directory);
        } catch (IOException e) {
            replica.machine().fail(ReplicaFault.of(e));
        }
        replicas.put(id, replica);
        compactions.put(id, new LogCompaction(replica));
        return replica;
    }

    /** Stops a replica for good and returns its directory. */
    public Path stop(UUID group) throws IOException {
        release(group);
        faults.remove(group);
        return directoryOf(group);
    }

    private void release(UUID group) throws IOException {
        Replica replica = replicas.remove(group);
        if (replica == null) {
            return;
        }
        compactions.remove(group);
        replica.prepareClose();
        manage(
                GroupManagementRequest.newRemove(
                        client, server.getId(), 0, RaftGroupId.valueOf(group), false, false));
        closeMachine(group);
    }

    private void closeMachine(UUID group) {
        StoreStateMachine machine = machines.remove(group);
        if (machine != null) {
            machine.close();
        }
    }

    private void manage(GroupManagementRequest request) throws IOException {
        RaftClientReply reply = server.groupManagement(request);
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
    }

    /**
     * Makes all replicas fall silent, without waiting for the disk. Any thread.
     *
     * @return false, with no effect, if one of the groups has no majority without this node
     */
    public boolean stopIfDispensable(String reason) {
        List<Replica> all = replicas();
        if (!all.stream().allMatch(Replica::isDispensable)) {
            return false;
        }
        all.forEach(replica -> replica.machine().fail(new ReplicaFault(reason, false)));
        all.forEach(Replica::closeInBackground);
        return true;
    }

    /** Any thread. */
    public void setDiskSlow(boolean slow) {
        diskSlow = slow;
    }

    /** Takes the snapshots that are due. */
    public void compactLogs(boolean diskNearlyFull) {
        compactions.values().forEach(compaction -> compaction.run(diskNearlyFull, diskSlow));
    }

    /**
     * Replaces the connections to peers that stay silent. After a long outage, the backoff of gRPC
     * and TCP would otherwise delay recovery by up to two minutes.
     */
    public void reconnectSilentPeers() {
        Set<String> silent = new HashSet<>();
        Set<String> responsive = new HashSet<>(Set.of(server.getId().toString()));
        for (Replica replica : replicas.values()) {
            if (replica.isLeader() || replica.leader() == null) {
                silent.addAll(replica.configuration().voters());
                responsive.addAll(replica.responsiveFollowers());
            }
        }
        silent.removeAll(responsive);
        silentSince.keySet().retainAll(silent);
        long now = System.nanoTime();
        for (String peer : silent) {
            if (now - silentSince.computeIfAbsent(peer, _ -> now) > RECONNECT_AFTER) {
                silentSince.remove(peer);
                PeerProxyMap<?> connections =
                        ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
                Thread.startVirtualThread(() -> connections.resetProxy(RaftPeerId.valueOf(peer)));
            }
        }
    }

    @Override
    public void close() throws IOException {
        monitor.close();
        replicas.values().forEach(Replica::prepareClose);
        replicas.clear(); // refuses further calls, which Ratis would log as errors
        server.close();
        List.copyOf(machines.keySet()).forEach(this::closeMachine);
    }
}
