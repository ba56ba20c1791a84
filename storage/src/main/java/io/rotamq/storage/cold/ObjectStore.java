package io.rotamq.storage.cold;

import java.io.IOException;

/** A bucket or a directory of objects. Calls block and may come from several threads. */
public interface ObjectStore extends AutoCloseable {
    /** Stores or replaces an object atomically; it is durable when this returns. */
    void put(String key, byte[] content) throws IOException;

    /**
     * Reads a range of an object; the result is shorter if the object ends inside the range.
     *
     * @throws NoSuchFileException only if the store is reachable and has no such object
     */
    byte[] get(String key, int position, int length) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String key) throws IOException;

    /** Names the directory or bucket, for messages and to notice changed settings. */
    default String location() {
        return "the object store";
    }

    @Override
    default void close() {}
}
