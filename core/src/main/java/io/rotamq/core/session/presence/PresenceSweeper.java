package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.registry.Registry;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the events of abandoned records, and finds connections that have lost theirs. Owned by
 * one shard.
 */
public final class PresenceSweeper {

    private static final long INTERVAL_MILLIS = 1_000;

    /**
     * Every so many sweeps run without a cause, and take other nodes' share too: those may have
     * presence off.
     */
    private static final int FULL_SWEEP = 10;

    private static final int MAX_CONCURRENT = 256;

    private final ShardPresence shard;
    private final PresenceDirectory directory;
    private final Deque<String> abandoned = new ArrayDeque<>();
    private int running;
    private long sweeps;
    private long swept;

    public PresenceSweeper(ShardPresence shard) {
        this.shard = shard;
        this.directory = shard.directory;
    }

    /** Any thread; once publishes reach all their groups and streams. */
    public void start() {
        shard.loop.execute(this::sweep);
    }

    private void sweep() {
        shard.loop.schedule(shard.loop.now() + INTERVAL_MILLIS, this::sweep);
        directory.maintainStore();
        boolean all = ++sweeps % FULL_SWEEP == 0;
        long disturbances = directory.disturbances();
        if (!all && disturbances == swept) {
            return;
        }
        directory.connections.values().forEach(Runnable::run);
        if (running > 0 || !directory.isCurrent()) {
            return;
        }
        swept = disturbances;
        directory.forEachHolder((clientId, holder) -> {
            if (directory.isAbandoned(holder)
                    && (all || directory.nodes.isResponsibleFor(clientId))) {
                abandoned.add(clientId);
            }
        });
        proceed();
    }

    private void proceed() {
        while (running < MAX_CONCURRENT && !abandoned.isEmpty()) {
            running++;
            directory.registry.read(
                    PresenceRecord.PREFIX + abandoned.remove(),
                    new Registry.Reading() {
                        @Override
                        public void found(Registry.@Nullable Entry entry) {
                            shard.loop.execute(() -> recover(entry));
                        }

                        @Override
                        public void failed(String reason) {
                            shard.loop.execute(() -> recover(null));
                        }
                    });
        }
    }

    private void recover(Registry.@Nullable Entry entry) {
        if (entry != null && directory.isAbandoned(PresenceRecord.parse(entry).holder())) {
            shard.recover(entry, PresentConnection.NODE_LOST, this::finished);
        } else {
            finished();
        }
    }

    private void finished() {
        running--;
        proceed();
    }
}
