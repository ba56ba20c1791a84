package io.rotamq.replication;

import static org.awaitility.Awaitility.await;

import io.rotamq.replication.raft.Replica;
import io.rotamq.storage.Backup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies what one node's own replicas hold, led or not, in the layout of a backup. */
final class ReplicaCopies {
    private ReplicaCopies() {}

    /** They are copied one after the other, so they agree only if nothing is written meanwhile. */
    static void write(Replication node, Path backup) {
        Path records = node.recordsFile().orElseThrow();
        try {
            ReplicaBackup.write(
                    backup.resolve(Backup.SLOTS),
                    records,
                    Files.readString(records.resolveSibling("id")).strip(),
                    System.currentTimeMillis(),
                    (group, target) -> {
                        Replica replica = node.votingReplica(group);
                        if (replica != null) {
                            // A follower learns of a commit after the publisher.
                            long received = replica.lastIndex();
                            await().until(() -> replica.appliedIndex() >= received);
                            replica.backup(target);
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
