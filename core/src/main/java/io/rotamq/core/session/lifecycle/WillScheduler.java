package io.rotamq.core.session.lifecycle;

import io.rotamq.core.cluster.forward.PendingRemoteAck;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.PendingCommit;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Will;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Delays and publishes the wills of one shard [MQTT-3.1.2-8]. Owned by the shard. */
public final class WillScheduler {
    /**
     * Its client cannot connect until a will is settled, so a hanging disk is not awaited for ever.
     */
    private static final long SETTLE_MILLIS = 15_000;

    final DeferredWills deferred;

    private final EventLoop loop;
    private final PublishPipeline pipeline;
    private final SessionAuthorization authorization;
    private @Nullable ClusterSessions cluster;

    public WillScheduler(
            EventLoop loop, PublishPipeline pipeline, SessionAuthorization authorization) {
        this.loop = loop;
        this.pipeline = pipeline;
        this.authorization = authorization;
        this.deferred = new DeferredWills(loop, pipeline);
    }

    void joinCluster(ClusterSessions sessions) {
        cluster = sessions;
    }

    /**
     * Stores the will of a new connection whose session is not stored, so that the next start
     * publishes it after a crash. In a cluster the registry has it. A full disk keeps no such
     * client out.
     */
    public void store(SessionEntry entry, @Nullable Will will) {
        MessageStore messageStore = loop.storage().messageStore();
        if (will != null
                && cluster == null
                && messageStore != null
                && !entry.session().isDurable()
                && loop.storage().canStore()) {
            assert entry.storedWill == 0 : "a clean session has one connection";
            entry.storedWill = messageStore.ids().next();
            record(entry.storedWill, entry, will).put(messageStore.journal().record());
        }
    }

    /** Starts the pending will's delay, of which {@code elapsed} milliseconds have passed. */
    void schedule(SessionEntry entry, long elapsed) {
        Will will = entry.pendingWill;
        if (will == null) {
            return;
        }
        long remaining = will.delay() * 1_000 - elapsed;
        if (remaining <= 0) {
            publishPending(entry);
        } else {
            entry.willTimer = loop.schedule(loop.now() + remaining, () -> publishPending(entry));
        }
    }

    /**
     * Publishes the pending will now; in a cluster, once the registry has granted it. Without one,
     * as after a normal DISCONNECT, a {@linkplain #store stored} will is deleted.
     */
    public void publishPending(SessionEntry entry) {
        Will will = entry.takePendingWill();
        if (will == null) {
            delete(takeStored(entry));
            return;
        }
        entry.session().memory().replaceWill(null);
        if (cluster == null) {
            SessionRecord detached = detach(entry, will);
            recordPendingWill(entry);
            publishDetached(detached);
        } else {
            cluster.claimWill(
                    entry,
                    will,
                    settled -> {
                        recordPendingWill(entry);
                        publish(will, entry.clientId(), settled);
                    });
        }
    }

    private static void recordPendingWill(SessionEntry entry) {
        if (!entry.session().hasEnded() && entry.offlineSince() != SessionRecord.CONNECTED) {
            entry.session().state().will(entry.pendingWill);
        }
    }

    /**
     * Gives a due will its own record, so that it survives a crash and the end of its session until
     * it is stored for its subscribers. The session's record must be updated in the same batch.
     */
    SessionRecord detach(SessionEntry entry, Will will) {
        if (entry.storedWill != 0) {
            return record(takeStored(entry), entry, will);
        }
        MessageStore messageStore =
                will.qos() > 0 && entry.session().isDurable()
                        ? loop.storage().messageStore()
                        : null;
        long id = messageStore == null ? 0 : messageStore.ids().next();
        SessionRecord detached = record(id, entry, will);
        if (messageStore != null) {
            detached.put(messageStore.journal().record());
        }
        return detached;
    }

    private SessionRecord record(long id, SessionEntry entry, Will will) {
        return SessionRecord.ofWill(id, entry.clientId(), loop.clock().wallMillis(), will);
    }

    private static long takeStored(SessionEntry entry) {
        long id = entry.storedWill;
        entry.storedWill = 0;
        return id;
    }

    private void delete(long id) {
        MessageStore messageStore = loop.storage().messageStore();
        if (messageStore != null && id != 0) {
            SessionRecord.deleteWill(messageStore.journal().record(), id);
        }
    }

    /** Publishes a detached will, which may be a recovered one, and deletes its record. */
    public void publishDetached(SessionRecord detached) {
        PublishResult result =
                publish(
                        Objects.requireNonNull(detached.will()),
                        new Publisher(detached.clientId()));
        if (detached.id() != 0
                && result instanceof Accepted accepted
                && accepted.commit() != null) {
            accepted.commit().writeWith(() -> delete(detached.id()));
        } else {
            delete(detached.id());
        }
    }

    /**
     * Runs an action once the will is committed and other nodes have answered, or it has failed.
     */
    public void publish(Will will, String clientId, Runnable settled) {
        if (!(publish(will, new Publisher(clientId)) instanceof Accepted accepted)) {
            settled.run();
            return;
        }
        AtomicBoolean open = new AtomicBoolean(true);
        Runnable once =
                () -> {
                    if (open.getAndSet(false)) {
                        settled.run();
                    }
                };
        Timer timeout = loop.schedule(loop.now() + SETTLE_MILLIS, once);
        whenSettled(
                accepted,
                () -> {
                    timeout.cancel();
                    once.run();
                });
    }

    /** Unlike {@link Accepted#whenSettled}, for a commit that is already submitted. */
    private static void whenSettled(Accepted accepted, Runnable settled) {
        PendingCommit commit = accepted.commit();
        PendingRemoteAck answers = accepted.remoteAcks();
        Runnable committed =
                () -> {
                    if (answers == null || answers.isSettled()) {
                        settled.run();
                    } else {
                        answers.whenSettled(settled);
                    }
                };
        if (commit == null || commit.isSettled()) {
            committed.run();
        } else {
            commit.onSettled(committed);
        }
    }

    /** Every will is published through this method. Null if it is no longer authorised. */
    public @Nullable PublishResult publish(Will will, Publisher publisher) {
        if (!authorization.admitWill(will, publisher.clientId())) {
            return null;
        }
        Publish publish = toPublish(will);
        Identity client = Identity.offline(publisher.clientId(), will.username());
        if (will.topic().hasControlCharacters()) {
            loop.meter().event(ControlCharacterPolicy.ALLOWED, client, will.topic());
        }
        loop.meter().count(Counter.WILLS_PUBLISHED);
        PublishResult result = pipeline.publishUnacknowledged(publish, publisher);
        if (result instanceof Refused refused) {
            loop.meter()
                    .dropWithoutLoss(refused.dropReason(), 1, client, "will for " + will.topic());
            if (!DelayedTopic.isDelayed(will.topic())) {
                deferred.add(publish, publisher);
                return pipeline.salvageWill(publish, publisher);
            }
        }
        return result;
    }

    /** Whether a new connection's will is to be retained, and there is no room for that. */
    public boolean cannotRetain(@Nullable Will will, String clientId) {
        return will != null
                && will.retain()
                && pipeline.cannotRetainWill(toPublish(will), new Publisher(clientId));
    }

    private Publish toPublish(Will will) {
        CoreSettings.Protocol protocol = loop.settings().protocol();
        return new Publish(
                will.topic(),
                will.payload(),
                Math.min(will.qos(), protocol.maximumQos()),
                will.retain() && protocol.retainAvailable(),
                false,
                0,
                will.messageExpiry(),
                will.properties());
    }
}
