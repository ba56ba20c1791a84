package io.rotamq.worker.store;

import java.util.Map;

/**
 * Names a store to the broker, whose durable groups refuse a second one for the same keys.
 *
 * @param id is kept in the store, so that its backups and standbys have it too
 * @param label tells an operator where the store is
 */
public record StoreIdentity(String id, String label) {
    /** The user property of a SUBSCRIBE that names the store whose place this one may take. */
    public static final String REPLACES = "rotamq-replace-database";

    /** The user property of a SUBSCRIBE that names this store. */
    public Map.Entry<String, String> property() {
        return Map.entry("rotamq-database", id + " " + label);
    }
}
