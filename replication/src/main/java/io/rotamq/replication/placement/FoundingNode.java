package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import org.jspecify.annotations.Nullable;

/**
 * What a node brings to a cluster that is about to be created.
 *
 * @param backupTime of the backup or disk that it was restored from; 0 if there is none
 * @param inventory null unless that was a disk
 * @param imports whether it brings a store that was written without replication
 */
public record FoundingNode(long backupTime, @Nullable Inventory inventory, boolean imports) {

    RecordFields fields() {
        RecordFields fields =
                new RecordFields().with("backup", backupTime).with("imports", imports ? 1 : 0);
        return inventory == null ? fields : fields.with("inventory", inventory.text());
    }

    static FoundingNode of(RecordFields fields) {
        return new FoundingNode(
                fields.number("backup", 0),
                Inventory.parse(fields.text("inventory", "")),
                fields.number("imports", 0) == 1);
    }
}
