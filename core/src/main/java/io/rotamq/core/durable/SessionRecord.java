package io.rotamq.core.durable;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A session that outlives its connection.
 *
 * @param id given to this session alone, so that all that belongs to it lies together
 * @param expiry Session Expiry Interval in seconds
 * @param away since when its client is away, milliseconds of the wall clock; {@link #CONNECTED}
 * @param will to be published when the connection is lost or its delay is over
 * @param username of its latest CONNECT; empty for an anonymous client, null if not recorded
 */
public record SessionRecord(
        long id,
        String clientId,
        long expiry,
        long away,
        @Nullable Will will,
        Custody custody,
        @Nullable String username) {
    public static final long CONNECTED = -1;

    private static final int VERSION = 1;

    /** The version of sessions that were sent to another node, which says how. */
    private static final int SENT = 2;

    /** The version that also records the user. */
    private static final int WITH_USER = 3;

    /** Whether another node may have the session as well; written down before it is sent. */
    public enum Custody {
        HERE,
        /** Handed over by a node that stops: it is still here if the registry says so. */
        OFFERED,
        /** Sent to its new owner: it never goes on here. */
        GIVEN
    }

    /** A session whose user is not recorded. */
    public SessionRecord(
            long id,
            String clientId,
            long expiry,
            long away,
            @Nullable Will will,
            Custody custody) {
        this(id, clientId, expiry, away, will, custody, null);
    }

    /** A session that no other node was sent. */
    public SessionRecord(long id, String clientId, long expiry, long away, @Nullable Will will) {
        this(id, clientId, expiry, away, will, Custody.HERE);
    }

    /**
     * A will that is being published, apart from the session that it was of: written as a session
     * that is over, which is what versions of the broker that do not know of it make of it.
     *
     * @param id given to it alone
     */
    public static SessionRecord ofWill(long id, String clientId, long since, Will will) {
        return new SessionRecord(id, clientId, 0, since, will, Custody.HERE, will.username());
    }

    /** The same, as one that no other node was sent. */
    public SessionRecord here() {
        return new SessionRecord(id, clientId, expiry, away, will, Custody.HERE, username);
    }

    /** The same session, and its will, belonging to that user. */
    public SessionRecord withUsername(@Nullable String name) {
        Will owned = will == null ? null : will.withUsername(name);
        return new SessionRecord(id, clientId, expiry, away, owned, custody, name);
    }

    /** Whether it is a will apart from its session; a session that is away has an expiry. */
    public boolean isWill() {
        return expiry == 0 && away != CONNECTED;
    }

    public static void deleteWill(Batch batch, long id) {
        batch.delete(Kind.SESSION).u64(id).end();
    }

    public void put(Batch batch) {
        int withoutUser = custody == Custody.HERE ? VERSION : SENT;
        batch.put(Kind.SESSION).u64(id).value().u8(username == null ? withoutUser : WITH_USER);
        Fields.text(batch, clientId);
        batch.varint(expiry).varint(away + 1);
        Will last = will;
        Fields.flag(batch, last != null);
        if (last != null) {
            write(last, batch);
        }
        if (username != null) {
            Fields.text(batch, username);
            Fields.flag(batch, custody != Custody.HERE);
        }
        if (custody != Custody.HERE) {
            Fields.flag(batch, custody == Custody.GIVEN);
        }
        batch.end();
    }

    /**
     * Removes the session with all that belongs to it, but for its deliveries.
     *
     * @param replays whether it may have such
     */
    public static void delete(Batch batch, long id, boolean replays) {
        batch.delete(Kind.SESSION).u64(id).end();
        batch.deleteRange(Kind.SUBSCRIPTION, key(id), key(id + 1));
        batch.deleteRange(Kind.INBOUND, key(id), key(id + 1));
        if (replays) {
            batch.deleteRange(Kind.REPLAY, key(id), key(id + 1));
        }
    }

    public static void deleteDeliveries(Batch batch, long id) {
        batch.deleteRange(Kind.DELIVERY, key(id), key(id + 1));
    }

    private static byte[] key(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    }

    public static SessionRecord read(byte[] key, byte[] value) {
        long id = RecordReader.key(Kind.SESSION, key).u64();
        RecordReader in = RecordReader.value(Kind.SESSION, value, WITH_USER);
        String clientId = in.text();
        long expiry = in.varint();
        long away = in.varint() - 1;
        Will will = in.flag() ? readWill(in) : null;
        Custody custody = Custody.HERE;
        String username = in.version() == WITH_USER ? in.text() : null;
        if (in.version() == SENT || (username != null && in.flag())) {
            custody = in.flag() ? Custody.GIVEN : Custody.OFFERED;
        }
        in.end();
        return new SessionRecord(id, clientId, expiry, away, will, custody).withUsername(username);
    }

    private static void write(Will will, Batch out) {
        Fields.blob(out, will.topic().toUtf8());
        Fields.blob(out, will.payload());
        out.u8(will.qos());
        Fields.flag(out, will.retain());
        out.varint(will.delay()).varint(will.messageExpiry() + 1);
        Fields.blob(out, will.properties());
    }

    private static Will readWill(RecordReader in) {
        TopicName topic = TopicName.parse(in.blob());
        if (topic == null) {
            throw in.damaged();
        }
        byte[] payload = in.blob();
        int qos = in.u8();
        boolean retain = in.flag();
        long delay = in.varint();
        long expiry = in.varint() - 1;
        return new Will(topic, payload, qos, retain, delay, expiry, in.blob());
    }
}
