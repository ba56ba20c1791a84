package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent session.
 *
 * @param id never reused; it prefixes the keys of all the session's records, so that they are
 *     adjacent
 * @param expiry the Session Expiry Interval in seconds
 * @param offlineSince when the client disconnected, in milliseconds of the wall clock, or {@link
 *     #CONNECTED}
 * @param will to be published when the connection is lost or the will's delay has passed
 * @param username from the latest CONNECT; empty for an anonymous client, null if not recorded
 */
public record SessionRecord(
        long id,
        String clientId,
        long expiry,
        long offlineSince,
        @Nullable Will will,
        MigrationState migrationState,
        @Nullable String username) {
    public static final long CONNECTED = -1;

    private static final int VERSION = 1;

    /** The format version that adds the migration state. */
    private static final int SENT = 2;

    /** The format version that adds the user name. */
    private static final int WITH_USER = 3;

    /** Whether another node may have a copy of the session. Stored before a snapshot is sent. */
    public enum MigrationState {
        LOCAL,
        /** Offered to another node at shutdown; the registry decides which copy is valid. */
        OFFERED,
        /** Sent to its new owner; it never resumes here. */
        TRANSFERRED
    }

    /** A session whose user is not recorded. */
    public SessionRecord(
            long id,
            String clientId,
            long expiry,
            long offlineSince,
            @Nullable Will will,
            MigrationState migrationState) {
        this(id, clientId, expiry, offlineSince, will, migrationState, null);
    }

    /** A session that was not sent to another node. */
    public SessionRecord(
            long id, String clientId, long expiry, long offlineSince, @Nullable Will will) {
        this(id, clientId, expiry, offlineSince, will, MigrationState.LOCAL);
    }

    /**
     * A will without a stored session: one that is being published, or a clean session's. It is
     * stored as an expired session, which older versions handle correctly.
     *
     * @param id a new id, not the session's
     */
    public static SessionRecord ofWill(long id, String clientId, long since, Will will) {
        return new SessionRecord(
                id, clientId, 0, since, will, MigrationState.LOCAL, will.username());
    }

    /** This session without its migration state. */
    public SessionRecord asLocal() {
        return new SessionRecord(
                id, clientId, expiry, offlineSince, will, MigrationState.LOCAL, username);
    }

    /** This session, and its will, with another user name. */
    public SessionRecord withUsername(@Nullable String name) {
        Will owned = will == null ? null : will.withUsername(name);
        return new SessionRecord(id, clientId, expiry, offlineSince, owned, migrationState, name);
    }

    /** Whether it is a detached will; a real offline session has a non-zero expiry. */
    public boolean isWill() {
        return expiry == 0 && offlineSince != CONNECTED;
    }

    public static void deleteWill(Batch batch, long id) {
        batch.delete(Kind.SESSION).u64(id).end();
    }

    public void put(Batch batch) {
        int withoutUser = migrationState == MigrationState.LOCAL ? VERSION : SENT;
        batch.put(Kind.SESSION).u64(id).value().u8(username == null ? withoutUser : WITH_USER);
        RecordFields.text(batch, clientId);
        batch.varint(expiry).varint(offlineSince + 1);
        Will last = will;
        RecordFields.flag(batch, last != null);
        if (last != null) {
            write(last, batch);
        }
        if (username != null) {
            RecordFields.text(batch, username);
            RecordFields.flag(batch, migrationState != MigrationState.LOCAL);
        }
        if (migrationState != MigrationState.LOCAL) {
            RecordFields.flag(batch, migrationState == MigrationState.TRANSFERRED);
        }
        batch.end();
    }

    /**
     * Deletes the session and all its records except the deliveries.
     *
     * @param replays whether it may have {@link ReplayRecord}s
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
        long offlineSince = in.varint() - 1;
        Will will = in.flag() ? readWill(in) : null;
        MigrationState migrationState = MigrationState.LOCAL;
        String username = in.version() == WITH_USER ? in.text() : null;
        if (in.version() == SENT || (username != null && in.flag())) {
            migrationState = in.flag() ? MigrationState.TRANSFERRED : MigrationState.OFFERED;
        }
        in.end();
        return new SessionRecord(id, clientId, expiry, offlineSince, will, migrationState)
                .withUsername(username);
    }

    private static void write(Will will, Batch out) {
        RecordFields.blob(out, will.topic().toUtf8());
        RecordFields.blob(out, will.payload());
        out.u8(will.qos());
        RecordFields.flag(out, will.retain());
        out.varint(will.delay()).varint(will.messageExpiry() + 1);
        RecordFields.blob(out, will.properties());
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
