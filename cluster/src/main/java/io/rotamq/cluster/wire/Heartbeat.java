package io.rotamq.cluster.wire;

/**
 * A heartbeat, sent in both directions of a stream.
 *
 * @param time the sender's clock, to be echoed; 0 if no echo is wanted
 * @param echo the time of the heartbeat that this one answers; 0 if it answers none
 */
public record Heartbeat(long time, long echo) {
    public byte[] encode() {
        WireWriter out = new WireWriter(32);
        out.begin(FrameType.HEARTBEAT).u64(time).u64(echo).finish();
        return out.take();
    }

    public static Heartbeat read(WireReader in) throws BadFrameException {
        Heartbeat beat = new Heartbeat(in.u64(), in.u64());
        in.finish();
        return beat;
    }
}
