package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The only worker of a plain group is killed with jobs running. More jobs come, and another worker
 * starts, at another node if there is one. One job fails at first.
 */
final class ReplacementTrial implements AutoCloseable {
    private static final int JOBS = 50;

    private final TrialBrokers brokers;
    private final WorkerProgram program;
    private final Path directory;
    private final String name = Fresh.topic();
    private final String filter = "$share/" + name + "/" + name + "/#";
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger(1);
    private final HttpServer endpoint;
    private volatile boolean answering;

    private ReplacementTrial(TrialBrokers brokers, WorkerProgram program, Path directory)
            throws IOException {
        this.brokers = brokers;
        this.program = program;
        this.directory = directory;
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext(
                "/",
                exchange -> {
                    String job = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                    if (!answering) {
                        unanswered.incrementAndGet();
                        return;
                    }
                    boolean fails = job.equals("7") && failures.getAndDecrement() > 0;
                    if (!fails) {
                        done.add(job);
                    }
                    exchange.sendResponseHeaders(fails ? 500 : 204, -1);
                    exchange.close();
                });
        endpoint.start();
    }

    /**
     * @param nodeLoss whether the first worker's node is killed after it
     */
    static void run(TrialBrokers brokers, WorkerProgram program, Path directory, boolean nodeLoss)
            throws IOException {
        try (var trial = new ReplacementTrial(brokers, program, directory)) {
            trial.run(nodeLoss);
        }
    }

    private void run(boolean nodeLoss) throws IOException {
        Child first = start(brokers.ports(0).getLast());
        try {
            first.await("the group", () -> members() == 1 && brokers.routesTo(name, name + "/#"));
            publish(0, JOBS - 10);
            first.await("running jobs", () -> unanswered.get() > 0);
        } finally {
            first.kill();
        }
        publish(JOBS - 10, JOBS);
        if (nodeLoss) {
            brokers.killLastNode();
        }
        answering = true;
        Child second = start(brokers.ports(1).getFirst());
        try {
            second.await("all jobs", () -> done.size() == JOBS);
            // A lost node's session may register after its successor, and then waits for the next.
            int sessions = nodeLoss ? 2 : 1;
            second.await("the end of redundant sessions", () -> members() <= sessions);
        } finally {
            second.kill();
        }
        assertThat(done).containsAll(IntStream.range(0, JOBS).mapToObj(String::valueOf).toList());
    }

    private int members() {
        return brokers.members(filter);
    }

    /** With what some MQTT libraries cannot read, and what only the broker may say. */
    private void publish(int from, int to) {
        try (RawClient publisher = brokers.broker().v5()) {
            for (int job = from; job < to; job++) {
                publisher.publish(
                        PublishPacket.of(name + "/\uFEFF" + job, String.valueOf(job))
                                .qos(1, job + 1)
                                .user("note", "\uFEFF")
                                .user("__proto__", "")
                                .user("ack-timeout-ms", "soon")
                                .user("rotamq-settle", "elsewhere"));
            }
        }
    }

    private Child start(int port) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + endpoint.getAddress().getPort());
        return new Child(
                program.command(
                        new WorkerProgram.Assignment(List.of(port), filter, url, directory)),
                Files.createTempFile(directory, "worker", ".log"));
    }

    @Override
    public void close() {
        endpoint.stop(0);
    }
}
