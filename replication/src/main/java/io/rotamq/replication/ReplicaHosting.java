package io.rotamq.replication;

import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.ReplicaFault;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Starts and deletes this node's replicas as the placement says, on the coordinator's thread. */
final class ReplicaHosting {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHosting.class);

    private final LocalPeer local;
    private final Map<UUID, Interval> damageReports = new HashMap<>();
    private final Map<UUID, ReplicaFault> logged = new HashMap<>();
    private final Map<UUID, Interval> rebuilds = new HashMap<>();

    ReplicaHosting(LocalPeer local) {
        this.local = local;
    }

    /** Replicas of groups that were created anew may hold the only copy of the old content. */
    void setAsideSuperseded() throws IOException {
        Set<UUID> current =
                local.topology().groups().values().stream()
                        .map(GroupRecord::id)
                        .collect(Collectors.toSet());
        for (UUID group : local.host().groups()) {
            if (!current.contains(group) && local.host().hasFiles(group)) {
                Path target = local.files().superseded(group);
                DurableFiles.move(local.host().stop(group), target);
                LOG.warn(
                        "A replica belongs to a Raft group that no longer exists: moved to {}",
                        target);
            }
        }
    }

    void reconcile(GroupRecord group) throws IOException {
        String self = local.id();
        boolean wanted =
                !local.topology().isVacant(group.name())
                        && local.records().placement().of(group.name()).contains(self);
        Replica replica = local.host().replica(group.id());
        ReplicaFault fault = local.host().fault(group.id());
        if (replica == null && fault != null && fault.damaged()) {
            replaceDamaged(group);
            return;
        }
        if (!group.peers().contains(self)
                && wanted
                && Collections.disjoint(group.voters(), local.topology().live())) {
            return; // nobody could add this node now
        }
        if (wanted || group.peers().contains(self)) {
            if (fault == null && !keepRunning(group, replica)) {
                return;
            }
            boolean joins = wanted && !group.voters().contains(self);
            if (joins != group.joining().contains(self)) {
                local.records().update(group.withJoining(self, joins));
            }
        } else if (replica != null && group.index() >= replica.configuration().index()) {
            DurableFiles.delete(local.host().stop(group.id()));
            LOG.info("Deleted the replica of {}, which is no longer placed here", group.name());
        }
    }

    /** False if the replica's files are missing. */
    private boolean keepRunning(GroupRecord group, @Nullable Replica replica) throws IOException {
        if (replica != null) {
            reportProgress(group, replica);
        } else if (group.voters().contains(local.id()) && !local.host().hasFiles(group.id())) {
            local.host().reportMissing(group.id());
            return false;
        } else {
            local.host().join(group.id());
        }
        return true;
    }

    /**
     * An empty replica under a voter's id could elect a leader that lacks commits. So the files
     * stay until a leader, which proves that a majority has the data, no longer counts on this
     * peer.
     */
    private void replaceDamaged(GroupRecord group) throws IOException {
        String self = local.id();
        boolean votes = group.voters().contains(self);
        if (!group.peers().contains(self)) {
            Path target = local.files().damaged().resolve(group.name().toString());
            DurableFiles.delete(target);
            local.host().setAside(group.id(), target);
            LOG.warn(
                    "Moved the damaged replica of {} to {}; the other replicas have its data",
                    group.name(),
                    target);
        } else if (votes != group.joining().contains(self)
                && damageReports
                        .computeIfAbsent(group.id(), _ -> new Interval(Duration.ZERO))
                        .hasElapsed()) {
            // A leader of an earlier release removes the report at once.
            damageReports.put(group.id(), new Interval(Duration.ofMillis(500)));
            local.records().update(group.withJoining(self, votes));
        }
    }

    /** Restarts failed replicas and logs each change. Needs no etcd. */
    void recover(boolean diskNearlyFull) throws IOException {
        local.host().restartFailed();
        for (GroupRecord group : local.topology().groups().values()) {
            ReplicaFault fault = local.host().fault(group.id());
            ReplicaFault before =
                    fault == null ? logged.remove(group.id()) : logged.put(group.id(), fault);
            if (fault != null && !fault.equals(before)) {
                LOG.atLevel(fault.damaged() ? Level.ERROR : Level.WARN)
                        .log("{}", ReplicaProblems.describe(group, local.id(), fault));
            } else if (fault == null && before != null && !before.damaged()) {
                LOG.info("The replica of {} is running again", group.name());
            }
            // The rebuilt replica needs the space more than anybody needs the damaged one.
            if (diskNearlyFull && fault == null && local.leader(group.name()) != null) {
                DurableFiles.delete(local.files().damaged().resolve(group.name().toString()));
            }
        }
    }

    private void reportProgress(GroupRecord group, Replica replica) {
        if (group.voters().contains(local.id())) {
            rebuilds.remove(group.id());
        } else if (rebuilds.computeIfAbsent(group.id(), _ -> new Interval(Duration.ofSeconds(5)))
                .tryRestart()) {
            LOG.info(
                    "Rebuilding the replica of {}: {} MiB of a snapshot received, {} log entries"
                            + " applied",
                    group.name(),
                    replica.incomingBytes() >> 20,
                    replica.appliedIndex() + 1);
        }
    }
}
