package io.rotamq.worker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.Worker;
import io.rotamq.worker.client.Connector;
import io.rotamq.worker.gate.Bootstrap;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.jdbc.JdbcTransaction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A worker in its own JVM that logs each effect in a table without constraints. */
public final class WorkerProcess {
    static final String TABLE =
            "CREATE TABLE effect (n BIGSERIAL, device TEXT, sequence BIGINT, worker TEXT, token"
                    + " BIGINT)";

    private WorkerProcess() {}

    static Gate<JdbcTransaction> gate(JdbcStore store, String worker) {
        return Gate.ordered(store, Bootstrap.startAt(1))
                .build((event, tx) ->
                        tx.update(
                                "INSERT INTO effect VALUES (DEFAULT, ?, ?, ?, ?)",
                                event.device(),
                                event.sequence(),
                                worker,
                                tx.fencingToken()));
    }

    /**
     * Starts worker {@code index}: even ones use the HiveMQ client, and 0 and 1 have Receive
     * Maximum 1.
     */
    static Process start(int index, int port, String url, String topic) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WorkerProcess.class.getName(),
                        "" + index,
                        "" + port,
                        url,
                        topic)
                .redirectErrorStream(true)
                .start();
    }

    /** Waits until the worker has subscribed, and copies its output to the test's. */
    static void awaitReady(Process process) throws Exception {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        new Thread(
                        () -> {
                            try (var output = process.inputReader(UTF_8)) {
                                for (String line = output.readLine();
                                        line != null;
                                        line = output.readLine()) {
                                    System.out.println(process.pid() + ": " + line);
                                    if (line.equals("ready")) {
                                        ready.complete(true);
                                    }
                                }
                                ready.complete(false);
                            } catch (IOException e) {
                                ready.completeExceptionally(e);
                            }
                        })
                .start();
        assertThat(ready.get(2, TimeUnit.MINUTES)).as("the worker started").isTrue();
    }

    public static void main(String[] args) throws IOException {
        int index = Integer.parseInt(args[0]);
        Connector connector =
                (index % 2 == 0 ? Adapter.HIVEMQ : Adapter.PAHO).to(Integer.parseInt(args[1]));
        try (JdbcStore store = JdbcStore.open(args[2]);
                Worker worker =
                        Worker.builder(connector, args[3] + index)
                                .subscribe("$share/pool/" + args[3] + "/+")
                                .receiveMaximum(index < 2 ? 1 : 64)
                                .start(gate(store, "" + ProcessHandle.current().pid()))) {
            System.out.println("ready");
            // Ends with the test's JVM, however that ends.
            System.in.readAllBytes();
        }
    }
}
