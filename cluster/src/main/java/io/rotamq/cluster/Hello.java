package io.rotamq.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The first thing that each side of a stream says: who it is, and whom it means. It never changes
 * its beginning; what a newer version adds stands behind and is not read.
 *
 * @param oldest version of the frames that it still speaks
 * @param newest version of the frames that it speaks
 * @param cluster name of the cluster: others are refused
 * @param node its name
 * @param incarnation tells its processes apart
 * @param to name of the node that it wants to speak to
 * @param toIncarnation the process of that node that it wants to speak to
 */
record Hello(
        int oldest,
        int newest,
        String cluster,
        String node,
        long incarnation,
        String to,
        long toIncarnation) {
    /** Of the frames that this code writes. */
    static final int VERSION = 2;

    /** Longer ones are nobody's. */
    static final int LIMIT = 8192;

    private static final long MAGIC = 0x526f_7461_4d51_0001L; // "RotaMQ", format 1

    byte[] encode() {
        WireWriter out = new WireWriter(256);
        out.begin(FrameType.HELLO)
                .u64(MAGIC)
                .u8(oldest)
                .u8(newest)
                .text(cluster)
                .text(node)
                .u64(incarnation)
                .text(to)
                .u64(toIncarnation)
                .finish();
        return out.take();
    }

    static Hello decode(byte[] bytes) throws BadFrameException {
        WireReader in = new WireReader(bytes);
        if (bytes.length > LIMIT || in.next() != FrameType.HELLO || in.u64() != MAGIC) {
            throw new BadFrameException("this is not a node of RotaMQ");
        }
        return new Hello(in.u8(), in.u8(), in.text(), in.text(), in.u64(), in.text(), in.u64());
    }

    /**
     * Why this node, who said this, cannot go on with who said the other; null if it can.
     *
     * @param from name of the node that it expects
     * @param process the process of that node that it expects
     */
    @Nullable String mismatch(Hello other, String from, long process) {
        if (!cluster.equals(other.cluster)) {
            return "it is of cluster %s, not of %s".formatted(other.cluster, cluster);
        }
        if (other.oldest > newest || other.newest < oldest) {
            return "it speaks versions %d to %d of the link, this node %d to %d"
                    .formatted(other.oldest, other.newest, oldest, newest);
        }
        if (!other.to.equals(node) || other.toIncarnation != incarnation) {
            return "it looks for node %s, process %d, this is %s, process %d"
                    .formatted(other.to, other.toIncarnation, node, incarnation);
        }
        if (!other.node.equals(from) || other.incarnation != process) {
            return "it is node %s, process %d, not %s, process %d"
                    .formatted(other.node, other.incarnation, from, process);
        }
        return null;
    }
}
