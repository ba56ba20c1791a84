package io.rotamq.runner.gate;

import io.rotamq.runner.database.DatabaseAddress;
import io.rotamq.tools.client.OptionValues;
import io.rotamq.tools.client.Terminal;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Opens a pool's checkpoint store for a subcommand, and turns failures into exit statuses. */
abstract class AbstractStoreCommand implements Callable<Integer> {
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
            description = "The workers' table prefix. Default: ${DEFAULT-VALUE}.")
    private String tablePrefix = JdbcOptions.DEFAULT.tablePrefix();

    @Spec CommandSpec spec = CommandSpec.create();

    /** Throws {@link IllegalArgumentException} for a request that cannot be met. */
    abstract void run(JdbcStore store);

    @Override
    public final Integer call() {
        try (JdbcStore store = open()) {
            store.checkSchema();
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

    private JdbcStore open() {
        DatabaseAddress address = DatabaseAddress.parse(database, System.getenv());
        address.warnings().forEach(this::warn);
        if (!address.isPostgres() && !database.strip().startsWith("jdbc:")) {
            Path file = Path.of(database.strip()).toAbsolutePath();
            OptionValues.require(
                    Files.isRegularFile(file),
                    "no such file: " + file + "; name the workers' store with --database");
        }
        return JdbcStore.of(
                address.url(), address::connect, JdbcOptions.DEFAULT.withTablePrefix(tablePrefix));
    }

    final void print(String line) {
        Terminal.println(spec.commandLine().getOut(), line);
    }

    final void warn(String message) {
        Terminal.println(spec.commandLine().getErr(), "rotamq: " + message);
    }
}
