package io.rotamq.server.cluster.adoption;

import io.rotamq.core.port.Store;

/** Bytes against {@code limits.memory} and against {@code sessions.memory}. */
public record MemoryAmount(long messages, long sessions) {
    static final MemoryAmount NONE = new MemoryAmount(0, 0);

    // What the core's budgets charge besides the bytes of a record, roughly.
    private static final int MESSAGE = 160;
    private static final int REFERENCE = 32;
    private static final int SESSION = 2_048;
    private static final int SUBSCRIPTION = 256;

    /** Estimates what a recovery of the store would take, without keeping anything in memory. */
    static MemoryAmount toRecover(Store store) {
        return new MemoryAmount(
                size(store, Store.Kind.MESSAGE, MESSAGE)
                        + size(store, Store.Kind.RETAINED, MESSAGE)
                        + size(store, Store.Kind.DELIVERY, REFERENCE)
                        + size(store, Store.Kind.BACKLOG, REFERENCE),
                size(store, Store.Kind.SESSION, SESSION)
                        + size(store, Store.Kind.SUBSCRIPTION, SUBSCRIPTION));
    }

    static boolean isHandedOver(Store store) {
        return size(store, Store.Kind.SESSION, 0)
                        + size(store, Store.Kind.MESSAGE, 0)
                        + size(store, Store.Kind.BACKLOG, 0)
                == 0;
    }

    private static long size(Store store, Store.Kind kind, long overhead) {
        long[] sum = new long[1];
        store.forEach(kind, (key, value) -> sum[0] += overhead + key.length + value.length);
        return sum[0];
    }

    MemoryAmount minus(MemoryAmount other) {
        return new MemoryAmount(messages - other.messages, sessions - other.sessions);
    }

    /** Why this amount does not fit; empty if it does. */
    String shortage(MemoryAmount free) {
        String text = shortage("limits.memory", messages, free.messages);
        return text.isEmpty() ? shortage("session.memory", sessions, free.sessions) : text;
    }

    private static String shortage(String setting, long needed, long free) {
        long available = Math.max(0, free);
        return needed <= available
                ? ""
                : "it needs %s bytes of %s, and %s are free".formatted(needed, setting, available);
    }
}
