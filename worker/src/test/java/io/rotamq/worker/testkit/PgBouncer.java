package io.rotamq.worker.testkit;

import static io.rotamq.worker.testkit.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** PgBouncer in transaction mode, in front of a new schema of the shared {@link Postgres}. */
public final class PgBouncer implements AutoCloseable {
    /** Through the pooler. */
    public final String url;

    /** The same schema without the pooler. */
    public final String directUrl;

    private final Process process;

    /**
     * Starts the pooler.
     *
     * @param sessions how many server sessions the clients share
     */
    public PgBouncer(Path directory, int sessions) throws Exception {
        directUrl = Postgres.shared().newSchema();
        int port = FreePort.take();
        url = Postgres.url(port);
        String settings =
                """
                [databases]
                postgres = host=%1$s port=%2$d user=test connect_query='SET search_path = %3$s'
                [pgbouncer]
                listen_addr = %1$s
                listen_port = %4$d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                default_pool_size = %5$d
                server_round_robin = 1
                ignore_startup_parameters = extra_float_digits
                """
                        .formatted(
                                Fixtures.HOST,
                                Postgres.shared().port,
                                Fixtures.column(directUrl, "SELECT current_schema()").get(0),
                                port,
                                sessions);
        List<String> command = new ArrayList<>();
        command.add(Fixtures.program("pgbouncer", Stream.of("/usr/sbin")));
        if (Postgres.ROOT) {
            command.add("--user=nobody");
        }
        command.add(Files.writeString(directory.resolve("pgbouncer.ini"), settings).toString());
        Path log = directory.resolve("pgbouncer.log");
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        eventually(() -> assertThat(log).content().contains("process up"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
