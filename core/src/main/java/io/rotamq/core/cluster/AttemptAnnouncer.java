package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.Peers;
import io.rotamq.core.job.retry.FailureCounts;
import io.rotamq.core.job.retry.FailureCounts.Attempts;
import java.nio.ByteBuffer;

/**
 * Tells the other nodes of each failed attempt in a plain group, so that {@code max-attempts} holds
 * for a message that fails on several nodes. The count is sent before the message can be forwarded;
 * one that is lost only allows another attempt. Likewise, the end of its delay precedes a delayed
 * message. Any thread.
 */
final class AttemptAnnouncer implements Channels.Listener {
    private static final int SIZE = 3 * Integer.BYTES + Long.BYTES;

    private final Channels channels;
    private final Peers peers;
    private final FailureCounts counts;

    private AttemptAnnouncer(Channels channels, Peers peers, FailureCounts counts) {
        this.channels = channels;
        this.peers = peers;
        this.counts = counts;
    }

    static void connect(Channels channels, Peers peers, FailureCounts counts) {
        AttemptAnnouncer announcer = new AttemptAnnouncer(channels, peers, counts);
        channels.listen(Channels.ATTEMPTS, announcer);
        counts.onFailure(announcer::announce);
        counts.delays().forwardWith(announcer::announceDelay);
    }

    private void announce(Attempts attempts) {
        byte[] body = encode(attempts, SIZE).array();
        for (Peer peer : peers.all()) {
            if (peer.isReachable()) {
                channels.send(peer.name(), Channels.ATTEMPTS, body);
            }
        }
    }

    private void announceDelay(String node, Attempts attempts, long due) {
        channels.send(
                node, Channels.ATTEMPTS, encode(attempts, SIZE + Long.BYTES).putLong(due).array());
    }

    private static ByteBuffer encode(Attempts attempts, int size) {
        return ByteBuffer.allocate(size)
                .putInt(attempts.subscription())
                .putLong(attempts.identity())
                .putInt(attempts.publisher())
                .putInt(attempts.failures());
    }

    @Override
    public void received(String node, byte[] body) {
        if (body.length >= SIZE) {
            ByteBuffer in = ByteBuffer.wrap(body);
            Attempts attempts = new Attempts(in.getInt(), in.getLong(), in.getInt(), in.getInt());
            if (in.remaining() < Long.BYTES) {
                counts.merge(attempts);
            } else {
                counts.delays().merge(attempts, in.getLong());
            }
        }
    }
}
