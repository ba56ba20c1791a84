package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Ends the hand-over of a node. Once it is empty, and all peers confirm that they need nothing more
 * of it, it removes its store's record from the registry. A node that stops short of that is
 * awaited until it is back or adopted. Any shard.
 */
public final class HandOverCompletion {
    private static final long DIGEST_INTERVAL_MILLIS = 2_000;

    private final Channels channels;
    private final RegistryAnnouncer announcements;
    private final Host host;
    private final BitSet emptyShards = new BitSet();
    private final Set<String> granted = new HashSet<>();
    private Stage stage = Stage.ASKING;
    private long round;
    private long waitingSince;

    private enum Stage {
        ASKING,
        COMMITTING,
        COMMITTED
    }

    /** The node that retires. */
    public interface Host {
        int shards();

        /** The other nodes that are registered or have a store. */
        List<String> peers();

        /** Runs an action once every shard has run its queued tasks and committed their writes. */
        void afterCommits(Runnable action);

        /** Sends the digest of the retained messages again. */
        void repeatDigest(String peer);
    }

    public HandOverCompletion(
            Channels channels, RegistryAnnouncer announcements, Host host, long incarnation) {
        this.channels = channels;
        this.announcements = announcements;
        this.host = host;
        // Keeps the rounds of successive processes apart.
        this.round = incarnation << 20;
    }

    /** Each shard reports repeatedly; true once the node has retired. */
    public synchronized boolean proceed(int shard, boolean empty) {
        emptyShards.set(shard, empty);
        if (!empty) {
            round++;
            granted.clear();
            stage = Stage.ASKING;
        }
        if (emptyShards.cardinality() < host.shards()) {
            return false;
        }
        if (stage == Stage.ASKING && shard == 0) {
            ask();
        }
        return stage == Stage.COMMITTED && announcements.withdrawStore();
    }

    /**
     * A peer that does not confirm may be waiting for a retained change that will never be sent,
     * which only a new digest tells it. On the first shard.
     */
    public synchronized void tick(long now) {
        if (stage != Stage.ASKING || emptyShards.cardinality() < host.shards()) {
            waitingSince = now;
        } else if (now - waitingSince >= DIGEST_INTERVAL_MILLIS) {
            waitingSince = now;
            unconfirmed().forEach(host::repeatDigest);
        }
    }

    private List<String> unconfirmed() {
        return host.peers().stream().filter(peer -> !granted.contains(peer)).toList();
    }

    private void ask() {
        long revision = announcements.settledRevision();
        if (revision == 0) {
            return;
        }
        List<String> missing = unconfirmed();
        AdoptionMessage request =
                new AdoptionMessage(AdoptionMessage.RETIRE_REQUEST, revision, Long.toString(round));
        missing.forEach(peer -> request.send(channels, peer));
        if (missing.isEmpty()) {
            stage = Stage.COMMITTING;
            long asked = round;
            host.afterCommits(() -> committed(asked));
        }
    }

    public synchronized void granted(String peer, AdoptionMessage reply) {
        if (reply.text().equals(Long.toString(round))) {
            granted.add(peer);
        }
    }

    private synchronized void committed(long asked) {
        if (asked == round) {
            stage = Stage.COMMITTED;
            // A message may have been between two shards when they last reported.
            emptyShards.clear();
        }
    }
}
