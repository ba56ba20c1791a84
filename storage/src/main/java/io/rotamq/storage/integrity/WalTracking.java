package io.rotamq.storage.integrity;

import java.util.Properties;
import org.rocksdb.DBOptions;

/** Makes the manifest list the WAL files, so that a missing one is noticed. */
public final class WalTracking {

    private WalTracking() {}

    /**
     * New options with that setting, which has no setter. Readers need it too: without it, a
     * read-only open crashes the process if the manifest lists a WAL file.
     */
    public static DBOptions options() {
        Properties tracking = new Properties();
        tracking.setProperty("track_and_verify_wals_in_manifest", "true");
        return DBOptions.getDBOptionsFromProps(tracking);
    }
}
