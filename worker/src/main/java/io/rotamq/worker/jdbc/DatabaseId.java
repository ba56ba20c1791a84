package io.rotamq.worker.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.StoreIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;

/**
 * Tells a database that has lost commits from another worker's database, which never had them. The
 * id is stored with the checkpoints, so backups and standbys have it wherever they run. It begins
 * as a digest of the database's location, so a restore from before the id gets it again there.
 */
final class DatabaseId {
    private static final DeviceKey KEY = new DeviceKey("database:id", 0);

    private static final String SCHEMA = "SELECT concat(current_database(), '.', current_schema())";
    private static final String SERVER = "SELECT system_identifier FROM pg_control_system()";
    private static final String MAY_READ_SERVER =
            "SELECT has_function_privilege(to_regproc('pg_control_system'), 'EXECUTE')::text";

    private static final String FILE = "SELECT file FROM pragma_database_list WHERE name = 'main'";

    private DatabaseId() {}

    /** Reads the id, and stores one if there is none. */
    static StoreIdentity of(JdbcStore store, String url) {
        long stored = store.checkpoint(KEY).map(Checkpoint::next).orElse(Checkpoint.UNKNOWN);
        long id = stored == Checkpoint.UNKNOWN ? create(store, url) : stored;
        return new StoreIdentity(Long.toHexString(id), label(url));
    }

    /** Without the URL's parameters and login, which may have a password. */
    private static String label(String url) {
        String place = url.replaceAll("(?s)^jdbc:|[?;].*", "").replaceFirst("//[^/]*@", "//");
        String host = isSqlite(url) ? hostName().strip() : "";
        // Brokers close the connection for some characters in a string [MQTT-1.5.4].
        return (host.isEmpty() ? place : place + " on " + host).replaceAll("\\p{C}", " ");
    }

    private static boolean isSqlite(String url) {
        return url.startsWith("jdbc:sqlite:");
    }

    private static long create(JdbcStore store, String url) {
        try (Lease<JdbcTransaction> lease = store.acquire(List.of(KEY))) {
            long id = lease.checkpoint(KEY).next();
            if (id == Checkpoint.UNKNOWN) {
                String location = location(lease.transaction().connection(), url);
                UUID digest = UUID.nameUUIDFromBytes(location.getBytes(UTF_8));
                id = digest.getMostSignificantBits() >>> 1;
                lease.commit(List.of(new Checkpoint(KEY, id, new byte[0], 0, 0, null)));
            }
            return id;
        } catch (SQLException e) {
            throw new StoreException("cannot identify the database", e);
        }
    }

    private static String location(Connection connection, String url) throws SQLException {
        String fromHere = hostName() + url;
        if (isSqlite(url)) {
            boolean absolute = url.matches("(?s)jdbc:sqlite:(file:)?/.*");
            return absolute ? fromHere : fromHere + value(connection, FILE);
        }
        boolean named = Boolean.parseBoolean(value(connection, MAY_READ_SERVER));
        return (named ? value(connection, SERVER) : fromHere) + "/" + value(connection, SCHEMA);
    }

    private static String value(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return String.valueOf(row.getString(1));
        }
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"));
        } catch (IOException _) {
            return "";
        }
    }
}
