package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.admin.trace.TracedMessage;
import io.rotamq.core.port.Clock;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * An application message inside the broker: the publish, its publisher and its time of arrival. The
 * content is immutable, and all sessions and groups that queue the message share one instance.
 */
public final class Message implements TracedMessage {
    /** Estimated bytes of a message's objects, so that empty messages count too. */
    private static final int OVERHEAD = 160;

    static final long NEVER = Long.MAX_VALUE;

    private static final AtomicIntegerFieldUpdater<Message> HOLDERS =
            AtomicIntegerFieldUpdater.newUpdater(Message.class, "holders");

    private static final AtomicReferenceFieldUpdater<Message, @Nullable StoredMessage> STORED =
            AtomicReferenceFieldUpdater.newUpdater(Message.class, StoredMessage.class, "stored");

    private final Publish publish;
    private final Publisher publisher;
    private final long arrival;

    /** Its identity in a cluster. */
    private final long identity;

    /**
     * Its arrival time by the core's clock; negative if that was long before the process started.
     */
    private final long arrivedAt;

    private final long deadline;

    /**
     * The number of send queues and in-flight tables that hold it, on any shard. Its size is
     * charged once for all of them.
     */
    private volatile int holders;

    /** Set while a store record refers to it, or is about to. */
    private volatile @Nullable StoredMessage stored;

    /** Caches the routing key last extracted. Shards may race, since they compute equal keys. */
    private @Nullable MessageKey key;

    /**
     * @param arrival its arrival number: strictly increasing on each shard, and ordered by time
     *     across shards
     * @param now milliseconds of the core's clock
     */
    public Message(Publish publish, Publisher publisher, long arrival, long now) {
        this(publish, publisher, arrival, 0, now);
    }

    /**
     * A message published at a node of a cluster.
     *
     * @param identity unique in the cluster; 0 for none
     */
    public Message(Publish publish, Publisher publisher, long arrival, long identity, long now) {
        this.publish = publish;
        this.publisher = publisher;
        this.arrival = arrival;
        this.identity = identity;
        this.arrivedAt = now;
        long expiry = publish.messageExpiry();
        this.deadline = expiry < 0 ? NEVER : now + expiry * 1_000;
    }

    private Message(
            Publish publish,
            Publisher publisher,
            long arrival,
            long identity,
            long arrivedAt,
            long deadline) {
        this.identity = identity;
        this.publish = publish;
        this.publisher = publisher;
        this.arrival = arrival;
        this.arrivedAt = arrivedAt;
        this.deadline = deadline;
    }

    /** Recreates a stored message. */
    public static Message restored(Content content, Clock clock) {
        return restored(content, content.publish(), new Publisher(content.publisher()), 0, clock);
    }

    /**
     * Recreates a stored message from instances that it shares with others.
     *
     * @param publish equal to the stored one
     * @param publisher with the stored client identifier
     * @param identity unique in the cluster; 0 for none
     */
    public static Message restored(
            Content content, Publish publish, Publisher publisher, long identity, Clock clock) {
        boolean isKnown = content.arrived() != Content.UNKNOWN;
        long offset =
                clock.millis()
                        - clock.wallMillis()
                        + (isKnown ? clock.skippedSince(content.arrived()) : 0);
        if (isKnown) {
            // An arrival in the future was stored by a wrong clock, and must not delay the expiry.
            offset = Math.min(offset, clock.millis() - content.arrived());
        }
        return new Message(
                publish,
                publisher,
                content.arrival(),
                identity,
                isKnown ? content.arrived() + offset : clock.millis(),
                content.deadline() == NEVER ? NEVER : content.deadline() + offset);
    }

    /** The same message from another connection of its client. */
    public Message withPublisher(Publisher other) {
        return new Message(publish, other, arrival, identity, arrivedAt, deadline);
    }

    /** The same message at another place in the order. */
    public Message withArrival(long other) {
        return new Message(publish, publisher, other, identity, arrivedAt, deadline);
    }

    /**
     * A message forwarded by another node.
     *
     * @param remaining milliseconds until it expires; negative if it never does
     */
    public static Message forwarded(
            Publish publish,
            Publisher publisher,
            long arrival,
            long identity,
            long remaining,
            long now) {
        long deadline = remaining < 0 ? NEVER : now + remaining;
        return new Message(publish, publisher, arrival, identity, now, deadline);
    }

    /** Identifies it across all nodes of a cluster; 0 on a standalone node. */
    public long identity() {
        return identity;
    }

    /** Milliseconds until it expires; -1 if it never does. */
    public long remaining(long now) {
        return deadline == NEVER ? -1 : Math.max(0, deadline - now);
    }

    /** Its stored form. */
    public Content content(Clock clock) {
        long offset = clock.wallMillis() - clock.millis();
        return new Content(
                publish,
                publisher.clientId(),
                arrival,
                Math.max(0, arrivedAt + offset),
                deadline == NEVER ? NEVER : Math.max(0, deadline + offset));
    }

    public @Nullable StoredMessage stored() {
        return stored;
    }

    /** Replaces its store entry by compare-and-set; false if another shard did so first. */
    public boolean store(@Nullable StoredMessage before, StoredMessage after) {
        return STORED.compareAndSet(this, before, after);
    }

    @Override
    public Publish publish() {
        return publish;
    }

    public TopicName topic() {
        return publish.topic();
    }

    public int qos() {
        return publish.qos();
    }

    public Publisher publisher() {
        return publisher;
    }

    @Override
    public String publisherId() {
        return publisher.clientId();
    }

    /**
     * Arrival numbers are unique only per shard, so without a cluster identity more fields are
     * mixed in.
     */
    @Override
    public long traceId() {
        if (identity != 0) {
            return Rendezvous.mix(identity);
        }
        long content = 31L * topic().hashCode() + Arrays.hashCode(publish.properties());
        return Rendezvous.mix(Rendezvous.mix(arrival) + publisher.hash() + content);
    }

    public long arrival() {
        return arrival;
    }

    /** Milliseconds since it arrived, including broker downtime. */
    public long age(long now) {
        return now - arrivedAt;
    }

    /** Whether it has a Message Expiry Interval; without one the clock need not be read. */
    public boolean expires() {
        return deadline != NEVER;
    }

    /** When it expires, by the core's clock; {@code Long.MAX_VALUE} if it never does. */
    public long deadline() {
        return deadline;
    }

    public boolean isExpired(long now) {
        return now >= deadline;
    }

    /** The Message Expiry Interval to send, in seconds; -1 if it never expires. */
    public long remainingExpiry(long now) {
        if (deadline == NEVER) {
            return -1;
        }
        long left = deadline - now;
        return left <= 0 ? 0 : (left + 999) / 1_000;
    }

    /** Adds a holder; true for the first, which must charge the message to the memory budget. */
    public boolean addHolder() {
        return HOLDERS.getAndIncrement(this) == 0;
    }

    /** Removes a holder; true for the last, which must release the charge. */
    public boolean removeHolder() {
        int remaining = HOLDERS.decrementAndGet(this);
        assert remaining >= 0 : "a holder was removed twice";
        return remaining == 0;
    }

    @Nullable MessageKey key() {
        return key;
    }

    void key(MessageKey found) {
        key = found;
    }

    /** Its estimated size in memory, in bytes. */
    public long size() {
        return OVERHEAD
                + (long) publish.payload().length
                + publish.properties().length
                + publish.topic().length();
    }
}
