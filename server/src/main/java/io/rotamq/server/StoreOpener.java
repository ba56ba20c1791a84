package io.rotamq.server;

import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;

/** Opens a broker's store. Tests substitute one on a failing disk. */
@FunctionalInterface
public interface StoreOpener {
    /**
     * Opens the store that the settings describe.
     *
     * @throws io.rotamq.core.port.StoreException when the directory cannot be used
     */
    RocksDbStore open(StorageSettings settings);
}
