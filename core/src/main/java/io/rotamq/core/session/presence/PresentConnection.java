package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.session.presence.PresenceRecord.Holder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The presence of one connection: its record, and its two events in order. Owned by its shard. */
public final class PresentConnection {

    /** The reason in the event of a connection whose node could not publish it. */
    static final String NODE_LOST = "node_lost";

    private static final long POLL_MILLIS = 10;
    private static final long RETRY_MILLIS = 1_000;

    /** How long another node has to announce the end of the client's previous connection. */
    private static final long PREDECESSOR_MILLIS = 3_000;

    private static final long OPEN_MILLIS = 8_000;

    private final ShardPresence shard;
    private final PresenceDirectory directory;
    private final ConnectionEvent event;
    private final Publisher publisher;

    /** Null once the CONNACK no longer waits. */
    private @Nullable Consumer<Boolean> opened;

    private long openingSince;
    private @Nullable Timer deadline;

    /** Set from the end of {@code connected} until the connection ends or loses its record. */
    private @Nullable PresenceRecord announced;

    /** Set until {@code connected} is committed. */
    private @Nullable Announcement announcing;

    /** Why it was let in without a record, while that of its predecessor is deferred. */
    private @Nullable DropReason unrecorded;

    private long revision;
    private @Nullable String closeReason;
    private long closedAt;

    private record Announcement(PresenceRecord record, PendingEvent event) {}

    PresentConnection(ShardPresence shard, ConnectionEvent event, Publisher publisher) {
        this.shard = shard;
        this.directory = shard.directory;
        this.event = event;
        this.publisher = publisher;
    }

    /**
     * Publishes {@code connected} after the previous connection's {@code disconnected}.
     *
     * @param then told whether that was committed or deferred in time, unless the connection closes
     *     first
     */
    public void open(Consumer<Boolean> then) {
        opened = then;
        deadline = shard.loop.schedule(shard.loop.now() + OPEN_MILLIS, () -> answer(false));
        openingSince = shard.loop.now();
        attempt();
    }

    public void close(String reason) {
        closeReason = reason;
        closedAt = shard.loop.clock().wallMillis();
        opened = null;
        if (unrecorded != null) {
            countDropped(unrecorded);
        }
        withdrawIfCrowded();
        end(reason, () -> {});
    }

    /** A connection that came and went unannounced leaves no subscriber wrong. */
    private void withdrawIfCrowded() {
        Announcement pending = announcing;
        DropReason why = pending == null ? null : directory.deferral(pending.record().holder());
        if (pending != null
                && why != null
                && closeReason != null
                && pending.event().withdrawIfCrowded()) {
            announcing = null;
            countDropped(why);
            shard.delete(pending.record(), revision, () -> {});
        }
    }

    private void countDropped(DropReason why) {
        shard.loop
                .meter()
                .dropWithoutLoss(
                        why,
                        2,
                        LogSubject.of("client", event.clientId()),
                        "presence events of a connection");
    }

    /** Any thread. Begins anew if its node was presumed dead, or the registry lost its data. */
    private void renewIfLost(PresenceRecord record, long created) {
        if (directory.hasLost(record, created)) {
            shard.loop.execute(() -> {
                if (record.equals(announced)) {
                    openingSince = shard.loop.now();
                    end(NODE_LOST, this::attempt);
                }
            });
        }
    }

    private void attempt() {
        if (closeReason != null) {
            return;
        }

        long baseRevision = directory.baseRevision();
        long base = directory.base();
        if (base == 0) {
            String value = Long.toString(directory.nextBase(shard.loop.clock().wallMillis()));
            shard.write(
                    new Registry.Write(PresenceRecord.BASE_KEY, value, baseRevision, false),
                    _ -> shard.loop.execute(this::attemptOnceKnown),
                    _ -> attemptOnceKnown(),
                    () -> retry(RETRY_MILLIS));
            return;
        }
        long highest = directory.highestNumber();
        Holder holder = directory.acquire();
        PresenceRecord record = new PresenceRecord(holder, base, event, 0);
        shard.write(
                new Registry.Write(record.key(), record.encode(), Registry.ABSENT, false),
                created -> {
                    if (closeReason == null && base + created > highest) {
                        announce(record, created);
                    } else {
                        // A number that is too low shows a registry that has just lost its data.
                        shard.delete(record, created, () -> retry(POLL_MILLIS));
                    }
                },
                present -> {
                    directory.release(holder);
                    awaitPredecessor(present);
                },
                () -> {
                    directory.release(holder);
                    retry(RETRY_MILLIS);
                });
    }

    private void attemptOnceKnown() {
        if (directory.base() == 0) {
            retry(POLL_MILLIS);
        } else {
            attempt();
        }
    }

    private void awaitPredecessor(Registry.@Nullable Entry present) {
        Holder holder = present == null ? null : PresenceRecord.parse(present).holder();
        if (present == null || holder == null || closeReason != null) {
            attempt();
        } else if (directory.deferral(holder) != null) {
            unrecorded = directory.deferral(holder);
            answer(true);
            awaitDeferred(holder);
        } else if (directory.isAbandoned(holder)) {
            shard.recover(present, NODE_LOST, () -> retry(0));
        } else if (opened != null
                && !directory.isOwn(holder)
                && shard.loop.now() - openingSince >= PREDECESSOR_MILLIS) {
            shard.recover(present, "takenover", () -> retry(0));
        } else {
            retry(opened == null ? RETRY_MILLIS : POLL_MILLIS);
        }
    }

    private void retry(long millis) {
        shard.loop.schedule(shard.loop.now() + millis, this::attempt);
    }

    /** Asks the registry again only once the predecessor's event is out. */
    private void awaitDeferred(Holder predecessor) {
        if (closeReason == null && directory.deferral(predecessor) != null) {
            shard.loop.schedule(shard.loop.now() + RETRY_MILLIS, () -> awaitDeferred(predecessor));
        } else {
            attempt();
        }
    }

    private void announce(PresenceRecord record, long created) {
        unrecorded = null;
        revision = created;
        directory.store(record, created);
        Runnable deferred =
                () -> {
                    withdrawIfCrowded();
                    answer(true);
                };
        PendingEvent pending =
                shard.connected(
                        record,
                        record.base() + created,
                        publisher,
                        () -> announced(record, created),
                        deferred);
        announcing = new Announcement(record, pending);
        pending.attempt();
    }

    private void announced(PresenceRecord record, long created) {
        announcing = null;
        announced = record;
        directory.connections.put(record, () -> renewIfLost(record, created));
        if (closeReason != null) {
            end(closeReason, () -> {});
        }
        answer(true);
    }

    private void end(String reason, Runnable then) {
        PresenceRecord record = announced;
        if (record != null) {
            announced = null;
            directory.connections.remove(record);
            long at = closeReason == null ? shard.loop.clock().wallMillis() : closedAt;
            shard.finish(
                    record,
                    revision,
                    event.disconnected(record.base() + revision, reason, at),
                    publisher,
                    then);
        }
    }

    private void answer(boolean success) {
        Consumer<Boolean> waiting = opened;
        opened = null;
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
        }
        if (waiting != null) {
            waiting.accept(success);
        }
    }
}
