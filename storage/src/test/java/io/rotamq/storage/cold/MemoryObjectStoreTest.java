package io.rotamq.storage.cold;

class MemoryObjectStoreTest extends ObjectStoreContract {
    @Override
    ObjectStore open() {
        return new MemoryObjectStore();
    }
}
