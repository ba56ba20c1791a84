package io.rotamq.bench.table.jobs;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rivals;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.stream.Stream;

/**
 * The packages for Node.js and Python beside BullMQ and Celery on Redis, with instant jobs.
 *
 * <p>The programs in bench/clients take {@code version}, {@code submit PORT JOBS PER_SECOND}, where
 * 0 is unpaced, or {@code work PORT JOBS SLOTS}. A worker prints "working" at its first job, and
 * the {@link Figures} of the last four fifths before it exits.
 */
public final class JobQueuesTable implements Table {
    private static final int SLOTS = 64;
    private static final int PACE = 100;
    private static final int PACED_JOBS = 500;
    private static final int MIN_JOBS = 10;

    /** The README's. */
    private static final String GROUP =
            "groups create pool jobs/# --key topic-level:2 --affinity none --keep 7d";

    private record Figures(double rate, double cpu, double p50, double p99) {}

    private record Run(Figures oneSlot, Figures manySlots, Figures paced) {}

    /** A program with its backlogs for one slot and for many, which take it a few seconds each. */
    private record Client(String name, List<String> command, int few, int many) {}

    private record Server(String name, int port) {}

    private record Row(Client client, Server server, List<Run> runs) {}

    @Override
    public void measure(Harness harness) throws IOException {
        List<Row> rows = rows(harness);
        harness.header(
                "Worker",
                "Server",
                "One slot, /s",
                SLOTS + " slots, /s",
                "Worker's CPU",
                "Delay p50, ms",
                "Delay p99, ms");
        for (int run = 0; run < harness.runs(); run++) {
            for (Row row : rows) {
                Figures many = drain(harness, row, row.client().many(), SLOTS);
                Figures one = drain(harness, row, row.client().few(), 1);
                row.runs().add(new Run(one, many, pace(harness, row)));
                harness.progress(
                        "%s, %s: %s"
                                .formatted(
                                        row.client().name(),
                                        row.server().name(),
                                        row.runs().getLast()));
            }
        }
        for (Row row : rows) {
            harness.row(
                    row.client().name(),
                    row.server().name(),
                    Sample.median(row.runs(), run -> run.oneSlot().rate()),
                    Sample.median(row.runs(), run -> run.manySlots().rate()),
                    Sample.median(row.runs(), run -> run.manySlots().cpu()),
                    Sample.median(row.runs(), run -> run.paced().p50()),
                    Sample.median(row.runs(), run -> run.paced().p99()));
        }
    }

    /** Each package is followed by its peer. */
    private static List<Row> rows(Harness harness) throws IOException {
        List<Row> node = new ArrayList<>();
        List<Row> python = new ArrayList<>();
        for (Build build : harness.builds()) {
            ClientPrograms programs = ClientPrograms.of(harness, build);
            Client forNode = forNode(programs, "Node.js package", "rotamq", 20_000, 200_000);
            Client forPython = forPython(programs, "Python package", "rotamq", 10_000, 40_000);
            Server server = rotamq(harness, build, forNode);
            node.add(new Row(forNode, server, new ArrayList<>()));
            python.add(new Row(forPython, server, new ArrayList<>()));
        }
        if (harness.wantsRivals()) {
            ClientPrograms programs = ClientPrograms.of(harness, harness.build());
            Path bin = programs.bin();
            node.addAll(peer(harness, bin, forNode(programs, "BullMQ", "bullmq", 6_000, 50_000)));
            python.addAll(
                    peer(harness, bin, forPython(programs, "Celery", "celery", 1_500, 1_500)));
        }
        return Stream.concat(node.stream(), python.stream())
                .filter(row -> harness.wants(row.client().name()))
                .toList();
    }

    private static Client forNode(
            ClientPrograms programs, String name, String system, int few, int many) {
        return new Client(name, Commands.of(programs.node("job-queue.js"), system), few, many);
    }

    private static Client forPython(
            ClientPrograms programs, String name, String system, int few, int many) {
        return new Client(name, Commands.of(programs.python("job_queue.py"), system), few, many);
    }

    private static List<Row> peer(Harness harness, Path bin, Client peer) throws IOException {
        if (!harness.wants(peer.name())) {
            return List.of();
        }
        String name = peer.name() + " " + ClientPrograms.run(harness, peer.command(), "version");
        Client named = new Client(name, peer.command(), peer.few(), peer.many());
        return List.of(
                new Row(named, redis(harness, bin, true), new ArrayList<>()),
                new Row(named, redis(harness, bin, false), new ArrayList<>()));
    }

    /** Starts a node, and warms its JVM up. */
    private static Server rotamq(Harness harness, Build build, Client client) throws IOException {
        Node node = build.node();
        ClientPrograms.run(
                harness, build.launcher().command(Commands.words(GROUP), "--admin", node.admin()));
        Server server = new Server(node.name(), node.address().port());
        Row warmUp = new Row(client, server, List.of());
        drain(harness, warmUp, client.many(), SLOTS);
        drain(harness, warmUp, client.few(), 1);
        return server;
    }

    private static Server redis(Harness harness, Path bin, boolean synced) throws IOException {
        int port = FreePort.take();
        Path data = Files.createTempDirectory(harness.directory(), "redis-");
        Child redis =
                harness.spawn(
                        data.getFileName().toString(),
                        Commands.of(
                                bin.resolve("redis-server"),
                                Commands.of("--bind", "127.0.0.1", "--port", port, "--dir", data),
                                synced
                                        ? Commands.words("--appendonly yes --appendfsync always")
                                        : List.of()));
        String version = redis.awaitOutput("Redis version=([^,]+),").group(1);
        redis.awaitOutput("Ready to accept connections");
        return new Server("Redis " + version + (synced ? Rivals.SYNCED : ""), port);
    }

    private static Figures drain(Harness harness, Row row, int backlog, int slots)
            throws IOException {
        int jobs = Math.max(MIN_JOBS, harness.scaled(backlog));
        start(harness, row, "submit", jobs, 0).awaitExit();
        return figures(start(harness, row, "work", jobs, slots));
    }

    /** A first job shows that the worker is ready. */
    private static Figures pace(Harness harness, Row row) throws IOException {
        int jobs = Math.max(MIN_JOBS, harness.scaled(PACED_JOBS));
        start(harness, row, "submit", 1, 0).awaitExit();
        Child worker = start(harness, row, "work", 1 + jobs, 1);
        worker.awaitOutput("(?m)^working$");
        start(harness, row, "submit", jobs, PACE).awaitExit();
        return figures(worker);
    }

    private static Child start(Harness harness, Row row, String command, int jobs, int amount)
            throws IOException {
        return harness.spawn(
                command,
                Commands.of(row.client().command(), command, row.server().port(), jobs, amount));
    }

    private static Figures figures(Child worker) throws IOException {
        MatchResult line = worker.awaitOutput("figures (\\S+) (\\S+) (\\S+) (\\S+)\n");
        worker.awaitExit();
        return new Figures(
                Double.parseDouble(line.group(1)),
                Double.parseDouble(line.group(2)),
                Double.parseDouble(line.group(3)),
                Double.parseDouble(line.group(4)));
    }
}
