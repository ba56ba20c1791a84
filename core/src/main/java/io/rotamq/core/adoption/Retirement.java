package io.rotamq.core.adoption;

import io.rotamq.core.link.Channels;
import io.rotamq.core.registry.RegistryAnnouncer;
import io.rotamq.mqtt.Internal;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Ends the hand-over of a replicated node. Once it is empty, and all peers confirm that they need
 * nothing more of it, it removes its store's record from the registry. A node that stops short of
 * that is adopted. Any shard.
 */
@Internal
public final class Retirement {
    private final Channels channels;
    private final RegistryAnnouncer announcements;
    private final Host host;
    private final BitSet emptyShards = new BitSet();
    private final Set<String> granted = new HashSet<>();
    private Stage stage = Stage.ASKING;
    private long round;

    private enum Stage {
        ASKING,
        COMMITTING,
        COMMITTED
    }

    /** The node that retires. */
    public interface Host {
        int shards();

        /** The other nodes that are registered or await adoption. */
        List<String> peers();

        /** Runs an action once every shard has run its queued tasks and committed their writes. */
        void afterCommits(Runnable action);
    }

    public Retirement(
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

    private void ask() {
        long revision = announcements.settledRevision();
        if (revision == 0) {
            return;
        }
        List<String> missing =
                host.peers().stream().filter(peer -> !granted.contains(peer)).toList();
        Signal request = new Signal(Signal.RETIRE_REQUEST, revision, Long.toString(round));
        missing.forEach(peer -> request.send(channels, peer));
        if (missing.isEmpty()) {
            stage = Stage.COMMITTING;
            long asked = round;
            host.afterCommits(() -> committed(asked));
        }
    }

    public synchronized void granted(String peer, Signal reply) {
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
