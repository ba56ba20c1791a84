package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.runner.output.Output;
import io.rotamq.runner.output.OutputOptions;
import io.rotamq.tools.client.OptionValues;
import io.rotamq.worker.jdbc.JdbcOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code rotamq work} for a database; a picocli mixin. */
public final class DatabaseOptions implements OutputOptions {

    /** A runner never pauses inside a transaction, so a frozen one can lose its locks early. */
    private static final Duration LEASE = Duration.ofSeconds(10);

    @Option(
            names = "--database",
            paramLabel = "URL",
            description =
                    "Run a statement for each job, exactly once, in postgresql://USER@HOST/NAME, a"
                            + " JDBC URL or a SQLite file. PGHOST, PGPASSWORD, ~/.pgpass and the"
                            + " like fill in the rest.")
    private @Nullable String database;

    @Option(
            names = "--sql",
            paramLabel = "STATEMENT",
            description =
                    "The statement. Its parameters are :payload, :bytes, :topic, :key, :time,"
                            + " :publisher, :id and :properties.")
    private @Nullable String sql;

    @Option(names = "--sql-file", paramLabel = "FILE", description = "A file with the statement.")
    private @Nullable Path sqlFile;

    @Option(
            names = "--database-password-file",
            paramLabel = "FILE",
            description = "The database's password, read again for each connection.")
    private @Nullable Path passwordFile;

    @Option(
            names = "--at-least-once",
            description =
                    "Keep no checkpoints, so a job may be applied twice. For shared and plain"
                            + " groups, and other brokers.")
    private boolean atLeastOnce;

    @Option(
            names = "--checkpoint",
            paramLabel = "NAME",
            description =
                    "Keep the group's checkpoints under this name. With a new name, a replay is"
                            + " applied again.")
    private @Nullable String checkpoint;

    @Option(
            names = "--replace-database",
            paramLabel = "ID",
            description =
                    "Move the group here from the database with this id, which the broker names"
                            + " when it refuses a second one. Repeatable.")
    private List<String> replaced = new ArrayList<>();

    @Option(
            names = "--table-prefix",
            paramLabel = "PREFIX",
            description = "Starts the names of the checkpoints' tables (default: rotamq_).")
    private @Nullable String tablePrefix;

    @Override
    public @Nullable Output output(Consumer<String> log) {
        if (database == null) {
            require(
                    !atLeastOnce
                            && replaced.isEmpty()
                            && Stream.of(sql, sqlFile, passwordFile, checkpoint, tablePrefix)
                                    .allMatch(Objects::isNull),
                    "--sql, --sql-file, --database-password-file, --at-least-once, --checkpoint,"
                            + " --replace-database and --table-prefix need --database");
            return null;
        }
        require((sql == null) != (sqlFile == null), "--database needs either --sql or --sql-file");
        require(
                !atLeastOnce || checkpoint == null && tablePrefix == null,
                "--at-least-once keeps no checkpoints, so it takes neither --checkpoint nor"
                        + " --table-prefix");
        require(
                replaced.stream().allMatch(id -> id.matches("[0-9a-f]{1,16}")),
                "--replace-database takes the id that the broker's refusal names");
        require(
                !atLeastOnce || replaced.isEmpty(),
                "--at-least-once names no database to the broker, so it needs no"
                        + " --replace-database");
        DatabaseAddress address = DatabaseAddress.parse(database, System.getenv());
        address.warnings().forEach(log);
        if (passwordFile != null) {
            require(address.isPostgres(), "SQLite takes no --database-password-file");
            address = address.withPasswordFile(passwordFile);
        }
        JdbcOptions options = JdbcOptions.DEFAULT.withLease(LEASE);
        return new DatabaseOutput(
                address,
                StatementScanner.scan(
                        sql != null
                                ? sql
                                : OptionValues.text("--sql-file", Objects.requireNonNull(sqlFile)),
                        address.isPostgres()),
                tablePrefix == null ? options : options.withTablePrefix(tablePrefix),
                atLeastOnce ? null : Objects.requireNonNullElse(checkpoint, ""),
                replaced,
                log);
    }
}
