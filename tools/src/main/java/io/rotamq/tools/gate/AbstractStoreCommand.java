package io.rotamq.tools.gate;

import io.rotamq.tools.client.Terminal;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Opens a pool's checkpoint store for a subcommand, and turns failures into exit statuses. */
abstract class AbstractStoreCommand implements Callable<Integer> {
    /** The form that psql takes, whose login the JDBC driver would read as part of the host. */
    private static final Pattern LIBPQ_URL =
            Pattern.compile("postgres(?:ql)?://(?:([^:@/]*)(?::([^@/]*))?@)?(.*)");

    /** The driver's warnings quote a malformed URL with its password. */
    private static final Logger DRIVER_LOG = Logger.getLogger("org.postgresql");

    @Option(
            names = "--database",
            paramLabel = "URL|FILE",
            description =
                    "A PostgreSQL URL, such as jdbc:postgresql://db/billing?user=app, or a SQLite"
                            + " file. The password may be in ~/.pgpass. Default: ${DEFAULT-VALUE}.")
    private String database = "rotamq-worker.db";

    @Option(
            names = "--table-prefix",
            paramLabel = "PREFIX",
            description = "The pool's table prefix. Default: ${DEFAULT-VALUE}.")
    private String tablePrefix = JdbcOptions.DEFAULT.tablePrefix();

    @Spec CommandSpec spec = CommandSpec.create();

    /** Throws {@link IllegalArgumentException} for a request that cannot be met. */
    abstract void run(JdbcStore store);

    @Override
    public final Integer call() {
        DRIVER_LOG.setLevel(Level.OFF);
        try (JdbcStore store =
                JdbcStore.openExisting(
                        jdbcUrl(database.strip()),
                        JdbcOptions.DEFAULT.withTablePrefix(tablePrefix))) {
            run(store);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            warn(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        } catch (StoreException e) {
            warn(String.valueOf(e.getCause() != null ? e.getCause().getMessage() : e.getMessage()));
            return ExitCode.SOFTWARE;
        }
    }

    private static String jdbcUrl(String database) {
        Matcher libpq = LIBPQ_URL.matcher(database);
        if (libpq.matches()) {
            String url = "jdbc:postgresql://" + libpq.group(3);
            return withParameter(
                    withParameter(url, "user", libpq.group(1)), "password", libpq.group(2));
        }
        if (database.startsWith("jdbc:") || database.contains("://")) {
            return database;
        }
        Path file = Path.of(database).toAbsolutePath();
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(
                    "no such file: " + file + "; name the pool's store with --database");
        }
        return "jdbc:sqlite:" + file.toUri();
    }

    private static String withParameter(String url, String name, @Nullable String value) {
        // The driver reads + as a space, and libpq does not.
        return value == null
                ? url
                : url
                        + (url.contains("?") ? "&" : "?")
                        + name
                        + "="
                        + value.replace("+", "%2B").replace("&", "%26");
    }

    final void print(String line) {
        Terminal.println(spec.commandLine().getOut(), line);
    }

    final void warn(String message) {
        Terminal.println(spec.commandLine().getErr(), "rotamq: " + message);
    }
}
