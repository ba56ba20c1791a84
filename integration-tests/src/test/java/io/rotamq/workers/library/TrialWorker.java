package io.rotamq.workers.library;

import io.rotamq.worker.Worker;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.testkit.Adapter;
import io.rotamq.workers.trial.WorkerProgram;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;

/** A worker process for the kill trial, with a gate by stream position in a shared SQLite file. */
final class TrialWorker {
    private TrialWorker() {}

    static WorkerProgram with(Adapter adapter) {
        return assignment ->
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dorg.sqlite.tmpdir=" + assignment.directory(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        TrialWorker.class.getName(),
                        adapter.name(),
                        assignment.ports().getFirst().toString(),
                        assignment.filter(),
                        assignment.endpoint().toString(),
                        assignment.directory().resolve("gate.db").toString());
    }

    public static void main(String[] args) throws InterruptedException {
        URI endpoint = URI.create(args[3]);
        Worker.builder(
                        Adapter.valueOf(args[0]).to(Integer.parseInt(args[1])),
                        "w" + ProcessHandle.current().pid())
                .subscribe(args[2])
                .start(
                        Gate.streamPosition(JdbcStore.open(Path.of(args[4])))
                                .build((event, tx) -> post(endpoint, event)))
                .await();
    }

    private static void post(URI endpoint, Event event) throws IOException {
        var request = (HttpURLConnection) endpoint.toURL().openConnection();
        request.setDoOutput(true);
        request.getOutputStream().write(event.message().payload());
        if (request.getResponseCode() != HttpURLConnection.HTTP_NO_CONTENT) {
            throw new IOException("status " + request.getResponseCode());
        }
    }
}
