package io.rotamq.worker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.testkit.process.FreePort;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server in a temporary directory, removed with the JVM at the latest. */
public final class Postgres implements AutoCloseable {
    /** PostgreSQL refuses to run as root. */
    static final boolean ROOT = System.getProperty("user.name").equals("root");

    private static Postgres shared;

    public final int port = FreePort.take();

    private final Path directory = Files.createTempDirectory("rotamq-postgres");
    private int schemas;

    private Postgres() throws IOException {
        if (ROOT) {
            Files.setOwner(
                    directory,
                    directory
                            .getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("nobody"));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** The server of this JVM, started on first use. */
    public static synchronized Postgres shared() throws Exception {
        if (shared == null) {
            shared = separate();
        }
        return shared;
    }

    /** A server whose settings a test may change. */
    public static Postgres separate() throws Exception {
        Postgres server = new Postgres();
        server.run(
                "initdb",
                "--no-sync",
                "--auth=trust",
                "--username=test",
                "--encoding=UTF8",
                "--no-locale");
        server.start();
        return server;
    }

    /** One of PostgreSQL's programs, such as psql. */
    public static String program(String name) {
        Stream<String> debian =
                Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                        .flatMap(Stream::of)
                        .sorted()
                        .map(version -> version + "/bin");
        return Fixtures.program(name, debian);
    }

    /** It has the Unix socket, and the data in {@code data}. */
    public Path directory() {
        return directory;
    }

    /** Starts a read-only standby that replicates this server. */
    public Postgres standby() throws Exception {
        Postgres standby = new Postgres();
        standby.run(
                "pg_basebackup",
                "--no-sync",
                "--no-manifest",
                "--checkpoint=fast",
                "--write-recovery-conf",
                "--host=" + Fixtures.HOST,
                "--port=" + port,
                "--username=test");
        standby.start();
        return standby;
    }

    /** The URL of the database {@code postgres} at a port, with the default schema. */
    public static String url(int port) {
        return "jdbc:postgresql://" + Fixtures.HOST + ":" + port + "/postgres?user=test";
    }

    /** The URL of a new, empty schema. */
    public synchronized String newSchema() throws SQLException {
        String name = "s" + ++schemas;
        String url = url(port) + "&currentSchema=" + name;
        Fixtures.execute(url, "CREATE SCHEMA " + name);
        return url;
    }

    /** Starts without fsync: the tests kill processes, which leaves the page cache intact. */
    public void start() throws Exception {
        String options = "-F -k '" + directory + "' -h " + Fixtures.HOST + " -p " + port;
        Path log = directory.resolve("log");
        Files.deleteIfExists(log);
        try {
            run("pg_ctl", "start", "-l", "log", "-o", options);
        } catch (IOException e) {
            if (!Files.exists(log)) {
                throw e;
            }
            // pg_ctl does not name the cause, and the log is removed with the directory.
            throw new IOException("PostgreSQL did not start:\n" + Files.readString(log), e);
        }
    }

    /** The ids of the server's processes. */
    public List<Long> pids() throws IOException {
        long main =
                Long.parseLong(Files.readAllLines(directory.resolve("data/postmaster.pid")).get(0));
        ProcessHandle server = ProcessHandle.of(main).orElseThrow();
        return Stream.concat(Stream.of(server), server.children()).map(ProcessHandle::pid).toList();
    }

    public void crash() throws Exception {
        run("pg_ctl", "stop", "-m", "immediate");
    }

    private void run(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(
                    List.of(
                            Fixtures.program("runuser", Stream.of("/usr/sbin", "/sbin")),
                            "-u",
                            "nobody",
                            "--"));
        }
        command.addAll(List.of(program(program), "-D", "data"));
        command.addAll(List.of(arguments));
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed: " + output);
        }
    }

    @Override
    public void close() {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            if (Files.exists(directory.resolve("data/postmaster.pid"))) {
                crash();
            }
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
