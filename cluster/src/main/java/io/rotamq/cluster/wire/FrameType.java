package io.rotamq.cluster.wire;

/**
 * The type codes of frames. A code is never reused. Unknown types are skipped, because a newer node
 * may send them.
 */
public final class FrameType {
    static final int HELLO = 1;
    public static final int HEARTBEAT = 2;
    static final int PLAIN = 16;
    static final int DIRECTED = 17;
    static final int ANSWER = 18;
    public static final int OVER = 19;
    static final int ROOM = 20;
    static final int LANE = 21;
    static final int LANES_WANTED = 22;
    static final int LANES_HELD = 23;
    static final int TAKE = 24;
    static final int SESSION = 25;
    static final int HANDOVER = 26;
    static final int LEAVING = 27;
    static final int RETAINED = 28;
    static final int RETAINED_DIGEST = 29;
    static final int RETAINED_WANTED = 30;
    static final int MOVED = 31;
    static final int FLUSH = 32;
    static final int FLUSHED = 33;
    static final int REMINDER = 34;
    static final int UNCLAIMED = 35;
    static final int OPAQUE = 36;

    private FrameType() {}
}
