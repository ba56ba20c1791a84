package io.rotamq.core.presence;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.presence.PresenceRecord.Holder;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Publishes the presence events of one shard, and writes their records. Owned by the shard. */
public final class ShardPresence {

    private static final long RETRY_MILLIS = 1_000;

    /** A refused event is published again for about so many seconds. */
    private static final int MAX_ATTEMPTS = 60;

    private static final EventType NOT_RECORDED = EventType.warning("presence_not_recorded");

    final EventLoop loop;
    final PresenceDirectory directory;
    private final PublishPipeline pipeline;

    public ShardPresence(EventLoop loop, PublishPipeline pipeline, PresenceDirectory directory) {
        this.loop = loop;
        this.pipeline = pipeline;
        this.directory = directory;
    }

    /** A connection that is about to be accepted; its events are published as {@code publisher}. */
    public PresentConnection create(
            Identity client, ConnectionEvent.Request request, Publisher publisher) {
        return new PresentConnection(
                this,
                new ConnectionEvent(
                        client.clientId(),
                        client.username(),
                        directory.nodes.self(),
                        client.connection().host(),
                        directory.ports.applyAsInt(client.connection().listener()),
                        loop.clock().wallMillis(),
                        request),
                publisher);
    }

    /** Takes over a record and publishes both its events, since either may be missing. */
    void recover(Registry.Entry entry, String reason, Runnable then) {
        PresenceRecord found = PresenceRecord.parse(entry);
        Holder holder = directory.acquire();
        PresenceRecord claimed = new PresenceRecord(holder, found.base(), found.event());
        long number = found.base() + entry.created();
        Publisher publisher = new Publisher(found.event().clientId());
        Runnable giveUp =
                () -> {
                    directory.release(holder);
                    then.run();
                };
        write(
                new Registry.Write(entry.key(), claimed.encode(), entry.revision(), false),
                revision ->
                        connected(
                                found.event(),
                                number,
                                publisher,
                                () -> finish(claimed, revision, number, reason, publisher, then)),
                _ -> giveUp.run(),
                giveUp);
    }

    void connected(ConnectionEvent event, long number, Publisher publisher, Runnable then) {
        publish(event.topic("connected"), event.connected(number), publisher, 1, then);
    }

    /** Publishes {@code disconnected}, and then deletes the record of that revision. */
    void finish(
            PresenceRecord record,
            long revision,
            long number,
            String reason,
            Publisher publisher,
            Runnable then) {
        ConnectionEvent event = record.event();
        publish(
                event.topic("disconnected"),
                event.disconnected(number, reason, loop.clock().wallMillis()),
                publisher,
                1,
                () -> delete(record, revision, then));
    }

    void delete(PresenceRecord record, long revision, Runnable then) {
        Runnable done =
                () -> {
                    directory.release(record.holder());
                    then.run();
                };
        // After a loss of the registry's data the revision could be another record's.
        if (directory.base() != record.base() && directory.hasLost(record, revision)) {
            done.run();
            return;
        }
        write(
                new Registry.Write(record.key(), null, revision, false),
                _ -> done.run(),
                _ -> done.run(),
                () ->
                        loop.schedule(
                                loop.now() + RETRY_MILLIS, () -> delete(record, revision, then)));
    }

    /** One of the actions runs, on this shard. */
    void write(
            Registry.Write write,
            LongConsumer written,
            Consumer<Registry.@Nullable Entry> conflicted,
            Runnable failed) {
        directory.registry.write(
                write,
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        loop.execute(() -> written.accept(revision));
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry present) {
                        loop.execute(() -> conflicted.accept(present));
                    }

                    @Override
                    public void failed(String reason) {
                        loop.execute(
                                () -> {
                                    loop.meter().event(NOT_RECORDED, LogSubject.NODE, reason);
                                    failed.run();
                                });
                    }
                });
    }

    private void publish(
            TopicName topic, byte[] payload, Publisher publisher, int attempt, Runnable then) {
        int qos = Math.min(1, loop.settings().protocol().maximumQos());
        Consumer<PublishResult.Refused> refused =
                why -> {
                    if (attempt < (lacksRoom(why) ? 2 : MAX_ATTEMPTS)) {
                        loop.schedule(
                                loop.now() + RETRY_MILLIS,
                                () -> publish(topic, payload, publisher, attempt + 1, then));
                    } else {
                        loop.meter()
                                .drop(
                                        why.dropReason(),
                                        1,
                                        LogSubject.of("client", publisher.clientId()),
                                        "presence event " + topic);
                        then.run();
                    }
                };
        switch (pipeline.publish(
                new Publish(topic, payload, qos, false, false, 0, -1, Publish.NO_PROPERTIES),
                publisher)) {
            case PublishResult.Refused why -> refused.accept(why);
            case PublishResult.Accepted accepted ->
                    accepted.whenSettled(
                            () -> {
                                if (accepted.hasFailed()) {
                                    refused.accept(PublishResult.Refused.STORE_FAILED);
                                } else {
                                    then.run();
                                }
                            });
        }
    }

    /** Only consumers make room, and their logins must not wait for it. */
    private boolean lacksRoom(PublishResult.Refused why) {
        return switch (why) {
            case BACKLOG_FULL, MEMORY_FULL, PEER_QUEUE_FULL, DISK_FULL -> true;
            case NO_QUORUM, STORE_FAILED, STREAM_UNAVAILABLE ->
                    !loop.storage().canStore() && !loop.storage().isUnavailable();
        };
    }
}
