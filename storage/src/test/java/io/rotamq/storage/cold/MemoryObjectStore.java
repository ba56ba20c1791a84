package io.rotamq.storage.cold;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/** An object store in memory that fails on request. */
final class MemoryObjectStore implements ObjectStore {
    final NavigableMap<String, byte[]> contents = new ConcurrentSkipListMap<>();
    volatile BooleanSupplier down = () -> false;

    /** Runs when a segment is stored and its upload is not yet answered. */
    volatile Hook afterUpload = () -> {};

    interface Hook {
        void run() throws IOException;
    }

    List<String> segments() {
        return contents.keySet().stream().filter(key -> key.endsWith(".segment")).toList();
    }

    /** The keys of all objects but markers. */
    List<String> data() {
        return contents.keySet().stream()
                .filter(key -> !key.startsWith(TierMarker.PREFIX))
                .toList();
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        checkReachable();
        contents.put(key, content.clone());
        if (key.endsWith(".segment")) {
            afterUpload.run();
        }
        checkReachable();
    }

    @Override
    public byte[] get(String key, int position, int length) throws IOException {
        checkReachable();
        byte[] content = contents.get(key);
        if (content == null) {
            throw new NoSuchFileException(key);
        }
        return Arrays.copyOfRange(content, position, Math.min(content.length, position + length));
    }

    @Override
    public void delete(String key) throws IOException {
        checkReachable();
        contents.remove(key);
        checkReachable();
    }

    private void checkReachable() throws IOException {
        if (down.getAsBoolean()) {
            throw new IOException("connection refused");
        }
    }
}
