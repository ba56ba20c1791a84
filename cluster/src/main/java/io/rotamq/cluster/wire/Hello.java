package io.rotamq.cluster.wire;

import org.jspecify.annotations.Nullable;

/**
 * The handshake that each side of a stream sends first. Its existing fields never change; a newer
 * release may append fields, which are ignored.
 *
 * @param oldest the oldest protocol version that the sender supports
 * @param newest the newest protocol version that the sender supports
 * @param cluster the cluster's name, which must match
 * @param node the sender's name
 * @param incarnation the sender's process
 * @param to the name of the intended receiver
 * @param toIncarnation the intended receiver's process
 */
public record Hello(
        int oldest,
        int newest,
        String cluster,
        String node,
        long incarnation,
        String to,
        long toIncarnation) {
    /** The protocol version that this release writes. */
    public static final int VERSION = 2;

    /** The size limit of a handshake, in bytes. */
    public static final int LIMIT = 8192;

    private static final long MAGIC = 0x526f_7461_4d51_0001L; // "RotaMQ", format 1

    public byte[] encode() {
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

    public static Hello decode(byte[] bytes) throws BadFrameException {
        WireReader in = new WireReader(bytes);
        if (bytes.length > LIMIT || in.next() != FrameType.HELLO || in.u64() != MAGIC) {
            throw new BadFrameException("this is not a node of RotaMQ");
        }
        return new Hello(in.u8(), in.u8(), in.text(), in.text(), in.u64(), in.text(), in.u64());
    }

    /**
     * Why the other side's handshake does not match this node's; null if it does.
     *
     * @param from the name of the expected node
     * @param process the incarnation of the expected node
     */
    public @Nullable String mismatch(Hello other, String from, long process) {
        if (!cluster.equals(other.cluster)) {
            return "it belongs to cluster %s, not %s".formatted(other.cluster, cluster);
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
