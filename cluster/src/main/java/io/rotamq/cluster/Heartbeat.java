package io.rotamq.cluster;

/**
 * A sign of life, on both directions of a stream.
 *
 * @param time of the sender's own clock, any value but 0; 0: the receiver need not answer
 * @param echo the time of the beat that this one answers; 0 if it answers none
 */
record Heartbeat(long time, long echo) {
    byte[] encode() {
        WireWriter out = new WireWriter(32);
        out.begin(FrameType.HEARTBEAT).u64(time).u64(echo).finish();
        return out.take();
    }

    static Heartbeat read(WireReader in) throws BadFrameException {
        Heartbeat beat = new Heartbeat(in.u64(), in.u64());
        in.finish();
        return beat;
    }
}
