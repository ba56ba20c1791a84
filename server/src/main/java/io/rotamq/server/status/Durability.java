package io.rotamq.server.status;

import java.nio.file.Path;
import java.util.Optional;

/** The store's health and backups, for the admin API. Thread-safe. */
public interface Durability {
    /** For a broker without storage. */
    Durability NONE =
            new Durability() {
                @Override
                public Health health() {
                    return new Health(true, "");
                }

                @Override
                public Optional<String> backup(Path target) {
                    return Optional.of("the broker stores nothing: storage.enabled is false");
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
}
