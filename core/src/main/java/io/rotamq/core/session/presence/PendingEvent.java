package io.rotamq.core.session.presence;

import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.session.presence.PresenceRecord.Holder;
import io.rotamq.mqtt.Publish;

/**
 * One event until it is committed. It is never given up: after its first attempts it is deferred,
 * and whoever waits for it goes on. Owned by its shard.
 */
final class PendingEvent {
    private static final long RETRY_MILLIS = 1_000;

    /** An event that cannot be stored is deferred after about so many seconds. */
    private static final int MAX_ATTEMPTS = 60;

    private final ShardPresence shard;
    private final Holder holder;
    private final Publish publish;
    private final Publisher publisher;
    private final Runnable published;
    private final Runnable deferred;
    private int attempts;

    /** An attempt that failed after it was accepted may have reached some subscribers. */
    private boolean mayBeKnown;

    /** The action {@code deferred} runs after each attempt that leaves it deferred. */
    PendingEvent(
            ShardPresence shard,
            Holder holder,
            Publish publish,
            Publisher publisher,
            Runnable published,
            Runnable deferred) {
        this.shard = shard;
        this.holder = holder;
        this.publish = publish;
        this.publisher = publisher;
        this.published = published;
        this.deferred = deferred;
    }

    void attempt() {
        if (shard.directory.isSuperseded(holder)) {
            published.run(); // by the process that took the record over
            return;
        }
        switch (shard.pipeline.publish(publish, publisher)) {
            case PublishResult.Refused why -> refused(why);
            case PublishResult.Accepted accepted -> accepted.whenSettled(() -> settled(accepted));
        }
    }

    private void settled(PublishResult.Accepted accepted) {
        if (accepted.hasFailed()) {
            mayBeKnown = true;
            refused(PublishResult.Refused.STORE_FAILED);
        } else {
            shard.directory.undefer(holder);
            shard.deferred.succeeded();
            published.run();
        }
    }

    private void refused(PublishResult.Refused why) {
        boolean first = shard.directory.deferral(holder) == null;
        if (first && ++attempts < (lacksRoom(why) ? 2 : MAX_ATTEMPTS)) {
            shard.loop.schedule(shard.loop.now() + RETRY_MILLIS, this::attempt);
        } else {
            shard.directory.defer(holder, why.dropReason());
            shard.deferred.add(this, why);
            deferred.run();
        }
    }

    /** Only subscribers make room, and their logins must not wait for it. */
    private boolean lacksRoom(PublishResult.Refused why) {
        return switch (why) {
            case BACKLOG_FULL, MEMORY_FULL, PEER_QUEUE_FULL, DISK_FULL, STREAM_FULL -> true;
            case NO_QUORUM, STORE_FAILED, STREAM_UNAVAILABLE ->
                    !shard.loop.storage().canStore() && !shard.loop.storage().isUnavailable();
            default -> throw new IllegalStateException("not a delayed publish: " + why);
        };
    }

    /** Takes back a deferred event that nobody has seen, if too many are deferred. */
    boolean withdrawIfCrowded() {
        return !mayBeKnown && shard.deferred.isCrowded() && shard.deferred.remove(this);
    }
}
