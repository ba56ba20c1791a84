package io.rotamq.core.store;

/** The items in which a {@link SessionSnapshot} is sent to another node. */
public final class SnapshotItems {
    /** The value of {@link SessionSnapshot#SESSION}. */
    public static final long SESSION = 1;

    private SnapshotItems() {}

    /** One record: the label of its kind, its key and its value. */
    public record Item(String kind, byte[] key, byte[] value) {
        /** Estimated size in bytes. */
        public int size() {
            return kind.length() + key.length + value.length;
        }
    }
}
