package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.UUID;

/**
 * A small object that shows that the object store is the one that a store has used before. An
 * unmounted mount point, a recreated bucket and another node's private directory all accept
 * uploads, but lack the marker. Each store has its own, named in its manifest, so the nodes of a
 * cluster never race to create one. Thread-safe; blocks.
 */
final class TierMarker {
    /** An operator creates this object to let the broker use a tier that has lost its content. */
    static final String OVERRIDE = "rotamq-accept";

    static final String PREFIX = ".rotamq-marker-";

    private static final byte[] CONTENT =
            "Marks a cold tier of RotaMQ. Do not delete.\n".getBytes(UTF_8);

    private final ObjectStore objects;
    private final Manifest manifest;

    /**
     * The manifest entry of a marker.
     *
     * @param location the {@link ObjectStore#location} at which it was created
     */
    record Entry(String key, String location) {
        byte[] encode() {
            return (key + " " + location).getBytes(UTF_8);
        }

        static Entry decode(byte[] value) {
            String[] fields = new String(value, UTF_8).split(" ", 2);
            return new Entry(fields[0], fields.length == 2 ? fields[1] : "");
        }
    }

    TierMarker(ObjectStore objects, Manifest manifest) {
        this.objects = objects;
        this.manifest = manifest;
    }

    /** False also for a store that has not created a marker yet. */
    boolean isPresent() throws IOException {
        Entry entry = manifest.marker();
        return entry != null && exists(entry.key());
    }

    void require() throws IOException {
        if (!isPresent()) {
            throw missing();
        }
    }

    /** Whether the store created its marker at the location that is configured now. */
    boolean isExpected() {
        Entry entry = manifest.marker();
        return entry != null && entry.location().equals(objects.location());
    }

    boolean hasSegments() {
        return !manifest.sample().isEmpty();
    }

    /** Identifies a tier without its marker: one that an earlier release wrote, or a copy. */
    boolean findsSegment() throws IOException {
        for (Segment segment : manifest.sample()) {
            // The segments of a restored backup may have expired since.
            if (exists(segment.key()) || TrimMarker.read(objects, segment.log()) >= segment.end()) {
                return true;
            }
        }
        return false;
    }

    boolean isOverridden() throws IOException {
        return exists(OVERRIDE);
    }

    /** Always under a new name, which invalidates a marker left below a mount point. */
    void create() throws IOException {
        Entry entry = new Entry(PREFIX + UUID.randomUUID(), objects.location());
        objects.put(entry.key(), CONTENT);
        manifest.saveMarker(entry);
    }

    IOException missing() {
        return new IOException(
                objects.location()
                        + " lacks this broker's marker: check that it is"
                        + " mounted, or the right bucket, and the same on all nodes; if its"
                        + " content is lost for good, create an empty file named "
                        + OVERRIDE
                        + " in it");
    }

    private boolean exists(String key) throws IOException {
        try {
            objects.get(key, 0, 1);
            return true;
        } catch (NoSuchFileException _) {
            return false;
        }
    }
}
