package io.rotamq.cluster.wire;

/**
 * The type codes of frames. A code is never reused. Unknown types are skipped, because a newer node
 * may send them.
 */
public final class FrameType {
    static final int HELLO = 1;
    public static final int HEARTBEAT = 2;
    static final int NON_SHARED = 16;
    static final int DIRECTED = 17;
    static final int ANSWER = 18;
    public static final int KEY_RELEASED = 19;
    static final int CREDIT_UPDATE = 20;
    static final int KEY_QUEUE_MESSAGE = 21;
    static final int KEY_LOCK_QUERY = 22;
    static final int KEY_LOCK_REPORT = 23;
    static final int SESSION_REQUEST = 24;
    static final int SESSION = 25;
    static final int HANDOVER = 26;
    static final int LEAVING = 27;
    static final int RETAINED = 28;
    static final int RETAINED_DIGEST = 29;
    static final int RETAINED_WANTED = 30;
    static final int MOVED = 31;
    static final int FLUSH = 32;
    static final int FLUSHED = 33;
    static final int REPEATED_REQUEST = 34;
    static final int UNCLAIMED = 35;
    static final int OPAQUE = 36;

    private FrameType() {}
}
