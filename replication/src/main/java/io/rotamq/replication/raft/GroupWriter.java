package io.rotamq.replication.raft;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.Replicator;
import io.rotamq.storage.RocksDbStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The writer of a replicated store for one epoch. It has one command in flight, and repeats it
 * whenever this node leads the group until the local replica has applied it. Thread-safe.
 */
public final class GroupWriter implements AutoCloseable {
    private static final long POLL = Duration.ofMillis(50).toNanos();

    /** Longer than an election and a leadership transfer. */
    private static final long QUORUM_WAIT = Duration.ofSeconds(5).toNanos();

    /** How long the writer outlasts this node's leadership. */
    public enum Lifetime {
        ONE_TERM,
        UNTIL_FENCED
    }

    private final Replica replica;
    private final StoreStateMachine machine;
    private final long term;
    private final long epoch;
    private final long id = ThreadLocalRandom.current().nextLong();
    private final AtomicReference<Store.@Nullable State> outage = new AtomicReference<>();
    private final RocksDbStore store;
    private volatile Lifetime lifetime = Lifetime.ONE_TERM;
    private volatile long ledAt = System.nanoTime();
    private volatile boolean closing;

    /** Guarded by this. */
    private long sequence;

    /**
     * Fences the previous writer.
     *
     * @throws StoreException unless this node leads the group until that is committed
     */
    GroupWriter(Replica replica, StorePhase phase, Lifetime lifetime) {
        this.replica = replica;
        this.machine = replica.machine();
        this.term = replica.term();
        // The clock keeps epochs rising when a group is created anew from a backup.
        this.epoch = Math.max(machine.state().epoch() + 1, System.currentTimeMillis());
        setPhase(phase);
        this.lifetime = lifetime;
        this.store = machine.openStore(this, new Commits());
    }

    public RocksDbStore store() {
        return store;
    }

    public long epoch() {
        return epoch;
    }

    /** Blocks until it is committed. It does not wait for the queued writes. */
    public void setPhase(StorePhase phase) {
        replicate(Command.PHASE, ByteString.copyFrom(new byte[] {phase.code}));
    }

    /** Brings the store's state up to date; false once the writer has ended. */
    public boolean refresh() {
        AppliedState applied = machine.state();
        boolean leads = replica.isLeader();
        if (applied.epoch() >= epoch && applied.writer() != id) {
            end("it was fenced by another writer");
        } else if (lifetime == Lifetime.ONE_TERM && !(leads && replica.term() == term)) {
            end("this node no longer leads it");
        } else if (leads) {
            ledAt = System.nanoTime();
            report(null);
        } else if (System.nanoTime() - ledAt > QUORUM_WAIT) {
            String reason = "the store cannot reach a majority of its replicas";
            report(closing ? new Store.State.Failed(reason) : new Store.State.Unavailable(reason));
        }
        return !(outage.get() instanceof Store.State.Failed);
    }

    /** Whether the store's user has begun to close it. */
    public boolean isClosing() {
        return closing;
    }

    /** Fails the store, without committing what is queued. */
    public void end(String reason) {
        report(new Store.State.Failed("the replicated store is closed: " + reason));
    }

    private void report(Store.@Nullable State next) {
        outage.updateAndGet(now -> now instanceof Store.State.Failed ? now : next);
    }

    synchronized void replicate(byte type, ByteString payload) {
        Command command = new Command(type, epoch, id, sequence++, payload);
        Future<?> attempt = CompletableFuture.completedFuture(true);
        while (!machine.state().includes(command)) {
            refresh();
            if (outage.get() instanceof Store.State.Failed(String reason)) {
                throw new StoreException(reason);
            }
            if (attempt.isDone() && replica.isLeader()) {
                attempt = replica.submit(command);
            }
            await(attempt, command);
        }
    }

    private void await(Future<?> attempt, Command command) {
        try {
            attempt.get(POLL, TimeUnit.NANOSECONDS);
            if (!machine.state().includes(command)) {
                LockSupport.parkNanos(POLL);
            }
        } catch (TimeoutException pending) {
            // The caller checks whether the writer has ended, and waits again.
        } catch (ExecutionException refused) {
            LockSupport.parkNanos(POLL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end("its writer was interrupted");
        }
    }

    /** Commits what is queued if there is a quorum. Idempotent. */
    @Override
    public void close() {
        store.close();
        end("its writer has stopped");
        machine.storeClosed(this);
    }

    private final class Commits implements Replicator {
        private final QuorumCommit quorum = new QuorumCommit(GroupWriter.this);

        @Override
        public void commit(byte[] writeBatch) {
            quorum.commit(writeBatch);
        }

        @Override
        public Store.@Nullable State outage() {
            return outage.get();
        }

        @Override
        public long freeBytes() {
            return replica.freeBytes();
        }

        @Override
        public String nodesNearlyFull() {
            return replica.nodesNearlyFull();
        }

        @Override
        public void readFailed() {
            replica.scrub().request();
        }

        @Override
        public void closing() {
            // A replica ends its writers before it closes their stores.
            if (!(outage.get() instanceof Store.State.Failed)) {
                closing = true;
            }
        }
    }
}
