package io.rotamq.storage.cold;

import java.util.Locale;

/** What the cold tier does with its object store. */
public enum TierOperation {
    UPLOAD,
    READ,
    DELETE;

    /** The name in metrics and messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
