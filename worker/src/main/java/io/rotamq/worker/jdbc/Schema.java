package io.rotamq.worker.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.store.Checkpoint;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The store's tables, and the mapping of their rows. */
final class Schema {
    static final String CHECKPOINT =
            "device, generation, next_sequence, history, parked, waiting_since, stop_reason, token";

    static final String INSERT =
            "INSERT INTO {p}checkpoint (device, generation, next_sequence, history) ";
    static final String OR_REPLACE =
            " ON CONFLICT (device, generation) DO UPDATE SET next_sequence ="
                    + " excluded.next_sequence, history = excluded.history";

    private Schema() {}

    /** A checkpoint with the fencing token of its last commit, and a token for the new owner. */
    record Locked(Checkpoint checkpoint, long storedToken, long newToken) {
        /** A row that was only read has no new token. */
        boolean isOwned() {
            return newToken != 0;
        }
    }

    /** Creates the tables, given the dialect's column types. */
    static void create(Sql sql, String name, String bytes, String serialKey) {
        sql.update(
                """
                CREATE TABLE IF NOT EXISTS {p}checkpoint (
                  device %s NOT NULL,
                  generation BIGINT NOT NULL,
                  next_sequence BIGINT NOT NULL DEFAULT -1,
                  history %s,
                  parked INTEGER NOT NULL DEFAULT 0,
                  waiting_since BIGINT NOT NULL DEFAULT 0,
                  stop_reason TEXT,
                  token BIGINT NOT NULL DEFAULT 0,
                  PRIMARY KEY (device, generation))
                """
                        .formatted(name, bytes));
        sql.update(
                """
                CREATE INDEX IF NOT EXISTS {p}waiting ON {p}checkpoint (waiting_since)
                WHERE parked > 0 AND stop_reason IS NULL
                """);
        sql.update(
                """
                CREATE TABLE IF NOT EXISTS {p}parked (
                  device %s NOT NULL,
                  generation BIGINT NOT NULL,
                  sequence BIGINT NOT NULL,
                  topic TEXT NOT NULL,
                  payload %s NOT NULL,
                  properties %s NOT NULL,
                  PRIMARY KEY (device, generation, sequence))
                """
                        .formatted(name, bytes, bytes));
        sql.update(
                """
                CREATE TABLE IF NOT EXISTS {p}dead_letter (
                  id %s,
                  created TIMESTAMPTZ NOT NULL DEFAULT CURRENT_TIMESTAMP,
                  reason TEXT NOT NULL,
                  topic TEXT NOT NULL,
                  payload %s NOT NULL,
                  properties %s NOT NULL)
                """
                        .formatted(serialKey, bytes, bytes));
    }

    static DeviceKey key(ResultSet row) throws SQLException {
        return new DeviceKey(row.getString(1), row.getLong(2));
    }

    static Checkpoint checkpoint(ResultSet row) throws SQLException {
        return new Checkpoint(
                key(row),
                row.getLong(3),
                orEmpty(row.getBytes(4)),
                row.getInt(5),
                row.getLong(6),
                row.getString(7));
    }

    /** Reads the {@link #CHECKPOINT} columns followed by the new token. */
    static Locked locked(ResultSet row) throws SQLException {
        return new Locked(checkpoint(row), row.getLong(8), row.getLong(9));
    }

    static Message message(ResultSet row) throws SQLException {
        ByteBuffer encoded = ByteBuffer.wrap(orEmpty(row.getBytes("properties")));
        List<Map.Entry<String, String>> properties = new ArrayList<>();
        while (encoded.hasRemaining()) {
            properties.add(Map.entry(readString(encoded), readString(encoded)));
        }
        return new Message(row.getString("topic"), orEmpty(row.getBytes("payload")), properties);
    }

    /** User properties as names and values in turn, each a 32-bit length and UTF-8. */
    static byte[] properties(Message message) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        for (Map.Entry<String, String> property : message.userProperties()) {
            writeString(encoded, property.getKey());
            writeString(encoded, property.getValue());
        }
        return encoded.toByteArray();
    }

    private static void writeString(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        out.writeBytes(bytes);
    }

    private static String readString(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }

    private static byte[] orEmpty(byte @Nullable [] bytes) {
        return bytes == null ? new byte[0] : bytes;
    }
}
