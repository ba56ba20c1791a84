package io.rotamq.runner.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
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
 * Tells a database that has lost commits from another runner's database, which never had them. The
 * id is stored with the checkpoints, so backups and standbys have it wherever they run. It begins
 * as a digest of the database's location, so a restore from before the id gets it again there.
 */
final class DatabaseId {
    private static final DeviceKey KEY = new DeviceKey("database:id", 0);

    private static final String SCHEMA = "SELECT concat(current_database(), '.', current_schema())";
    private static final String SERVER = "SELECT system_identifier FROM pg_control_system()";
    private static final String MAY_READ_SERVER =
            "SELECT has_function_privilege(to_regproc('pg_control_system'), 'EXECUTE')::text";

    private DatabaseId() {}

    /** Reads the id, and stores one if there is none. */
    static long of(JdbcStore store, DatabaseAddress address) {
        long stored = store.checkpoint(KEY).map(Checkpoint::next).orElse(Checkpoint.UNKNOWN);
        return stored == Checkpoint.UNKNOWN ? create(store, address) : stored;
    }

    private static long create(JdbcStore store, DatabaseAddress address) {
        try (Lease<JdbcTransaction> lease = store.acquire(List.of(KEY))) {
            long id = lease.checkpoint(KEY).next();
            if (id == Checkpoint.UNKNOWN) {
                String location = location(lease.transaction().connection(), address);
                UUID digest = UUID.nameUUIDFromBytes(location.getBytes(UTF_8));
                id = digest.getMostSignificantBits() >>> 1;
                lease.commit(List.of(new Checkpoint(KEY, id, new byte[0], 0, 0, null)));
            }
            return id;
        } catch (SQLException e) {
            throw new StoreException("cannot identify the database", e);
        }
    }

    private static String location(Connection connection, DatabaseAddress address)
            throws SQLException {
        String fromHere = hostName() + address.url();
        if (!address.isPostgres()) {
            return fromHere;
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
        } catch (IOException notLinux) {
            return "";
        }
    }
}
