package io.rotamq.server.monitoring.status;

import io.rotamq.core.port.StoreException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The store's health and backups, for the admin API. Thread-safe. */
public interface Durability {
    String STORES_NOTHING = "the broker stores nothing: storage.enabled is false";

    /** For a broker without storage. */
    Durability NONE =
            new Durability() {
                @Override
                public Health health() {
                    return new Health(true, "");
                }

                @Override
                public Optional<String> backup(Path target) {
                    return Optional.of(STORES_NOTHING);
                }
            };

    /**
     * The state of the store.
     *
     * @param serves whether clients should still be sent here
     * @param problem what is wrong; empty if nothing is
     */
    record Health(boolean serves, String problem) {}

    Health health();

    /**
     * Copies the store to a directory that does not exist or is empty.
     *
     * @return the reason for a failure; empty on success
     */
    Optional<String> backup(Path target);

    /**
     * What a cluster's backup holds; both are empty for a standalone broker.
     *
     * @param warnings why it may lack acknowledged messages
     */
    record BackedUp(List<String> stores, List<String> warnings) {}

    /** The error of a backup that has warnings. */
    static String incomplete(Path kept, List<String> warnings) {
        return "the backup is incomplete: %s. It is kept as %s; take another when all nodes are back"
                .formatted(String.join("; ", warnings), kept);
    }

    /**
     * As {@link #backup}.
     *
     * @throws StoreException with the reason for a failure
     */
    default BackedUp takeBackup(Path target) {
        Optional<String> problem = backup(target);
        if (problem.isPresent()) {
            throw new StoreException(problem.get());
        }
        return new BackedUp(List.of(), List.of());
    }

    /** Where a backup waits while it is downloaded; empty if the broker stores nothing. */
    default Optional<Path> downloadDirectory() {
        return Optional.empty();
    }

    /** A backup that began at that time is in the operator's hands. */
    default void backupDelivered(BackedUp backup, Instant began) {}
}
