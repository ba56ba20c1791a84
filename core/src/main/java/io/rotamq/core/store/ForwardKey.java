package io.rotamq.core.store;

import org.jspecify.annotations.Nullable;

/**
 * Replaces the group name in a {@link BacklogRecord} while the message is being forwarded to
 * another node.
 *
 * @param receipt the id under which that node remembers a group's QoS 2 message
 * @param group empty if the message is for that node's non-shared subscribers
 */
public record ForwardKey(String node, long receipt, String group) {
    private static final String PREFIX = "$node/";

    /** Null if the text names a group. */
    public static @Nullable ForwardKey parse(String text) {
        if (!text.startsWith(PREFIX)) {
            return null;
        }
        String[] parts = text.split("/", 4);
        return new ForwardKey(parts[1], Long.parseLong(parts[2]), parts[3]);
    }

    /**
     * Identifies one attempt to forward a message, since the same message may be forwarded again
     * later.
     */
    public static long receiptOf(long frameId, long identity) {
        return frameId ^ identity * 0x9E37_79B9_7F4A_7C15L;
    }

    public String text() {
        return PREFIX + node + '/' + receipt + '/' + group;
    }
}
