package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.session.presence.PresenceRecord.Holder;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Publishes the presence events of one shard, and writes their records. Owned by the shard. */
public final class ShardPresence {

    private static final long RETRY_MILLIS = 1_000;

    private static final EventType NOT_RECORDED = EventType.warning("presence_not_recorded");

    final EventLoop loop;
    final PresenceDirectory directory;
    final PublishPipeline pipeline;
    final DeferredEvents deferred;

    public ShardPresence(EventLoop loop, PublishPipeline pipeline, PresenceDirectory directory) {
        this.loop = loop;
        this.pipeline = pipeline;
        this.directory = directory;
        this.deferred = new DeferredEvents(loop);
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

    /**
     * Takes over a record and publishes both its events, since either may be missing. The action
     * runs once, when that is done or deferred.
     */
    void recover(Registry.Entry entry, String reason, Runnable then) {
        PresenceRecord found = PresenceRecord.parse(entry);
        Holder holder = directory.acquire();
        PresenceRecord claimed =
                new PresenceRecord(holder, found.base(), found.event(), found.number());
        long number = found.numberAt(entry.created());
        Publisher publisher = new Publisher(found.event().clientId());
        Runnable giveUp =
                () -> {
                    directory.release(holder);
                    then.run();
                };
        Runnable once = once(then);
        long now = loop.clock().wallMillis();
        write(
                new Registry.Write(entry.key(), claimed.encode(), entry.revision(), false),
                revision -> {
                    Runnable finish =
                            () ->
                                    finish(
                                            claimed,
                                            revision,
                                            found.event().disconnected(number, reason, now),
                                            publisher,
                                            once);
                    connected(claimed, number, publisher, finish, once).attempt();
                },
                _ -> giveUp.run(),
                giveUp);
    }

    PendingEvent connected(
            PresenceRecord record,
            long number,
            Publisher publisher,
            Runnable published,
            Runnable onDeferred) {
        ConnectionEvent event = record.event();
        Publish publish = publish(event.topic("connected"), event.connected(number));
        return new PendingEvent(this, record.holder(), publish, publisher, published, onDeferred);
    }

    /**
     * Publishes {@code disconnected}, and then deletes the record of that revision. The action runs
     * once, when that is done or deferred.
     */
    void finish(
            PresenceRecord record,
            long revision,
            byte[] payload,
            Publisher publisher,
            Runnable then) {
        Runnable once = once(then);
        Publish publish = publish(record.event().topic("disconnected"), payload);
        new PendingEvent(
                        this,
                        record.holder(),
                        publish,
                        publisher,
                        () -> delete(record, revision, once),
                        once)
                .attempt();
    }

    private static Runnable once(Runnable action) {
        boolean[] done = {false};
        return () -> {
            if (!done[0]) {
                done[0] = true;
                action.run();
            }
        };
    }

    void delete(PresenceRecord record, long revision, Runnable then) {
        Runnable done =
                () -> {
                    directory.unstore(record);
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
                        loop.execute(() -> {
                            loop.meter().event(NOT_RECORDED, LogSubject.NODE, reason);
                            failed.run();
                        });
                    }
                });
    }

    private Publish publish(TopicName topic, byte[] payload) {
        int qos = Math.min(1, loop.settings().protocol().maximumQos());
        return new Publish(topic, payload, qos, false, false, 0, -1, Publish.NO_PROPERTIES);
    }
}
