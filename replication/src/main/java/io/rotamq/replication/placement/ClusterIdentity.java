package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.util.UUID;

/**
 * What tells one cluster's records from another's. It never changes.
 *
 * @param created in milliseconds since the epoch; 0 if an earlier release created the cluster
 * @param founder the node that created it
 * @param restoredFrom the id of the cluster whose backup it started from; empty if it started empty
 */
public record ClusterIdentity(String id, long created, String founder, String restoredFrom) {

    /** The key of the record. */
    public static final String KEY = "cluster";

    /** The key that holds the id of a cluster whose nodes must give way to an older one. */
    public static final String SUPERSEDED_KEY = "superseded";

    /** The key that holds the id of a superseded cluster if the reason is a recovery. */
    public static final String RECOVERING_KEY = "recovering";

    /** Among a backup's records: the restored node replaces the cluster that it was taken in. */
    public static final String RECOVERED_KEY = "recovered";

    public static ClusterIdentity create(String founder, String restoredFrom) {
        return new ClusterIdentity(
                UUID.randomUUID().toString(), System.currentTimeMillis(), founder, restoredFrom);
    }

    /** The id is empty if the text is. */
    public static ClusterIdentity parse(String text) {
        RecordFields fields = RecordFields.parse(text);
        return new ClusterIdentity(
                fields.text("id", ""),
                fields.number("created", 0),
                fields.text("founder", ""),
                fields.text("restored-from", ""));
    }

    public boolean isRestored() {
        return !restoredFrom.isEmpty();
    }

    RecordFields fields() {
        return new RecordFields()
                .with("id", id)
                .with("created", created)
                .with("founder", founder)
                .with("restored-from", restoredFrom);
    }
}
