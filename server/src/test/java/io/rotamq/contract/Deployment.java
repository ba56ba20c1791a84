package io.rotamq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One broker with storage, or three with three replicas, in this process. */
final class Deployment implements AutoCloseable {
    private final Path directory;
    private final @Nullable EtcdProcess etcd;
    private final Path file;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<TestBroker> nodes = new ArrayList<>();
    private final List<String> adminUrls = new ArrayList<>();

    private Deployment(Path directory, @Nullable EtcdProcess etcd, String yaml) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.etcd = etcd;
        this.file = Files.writeString(directory.resolve("rotamq.yaml"), yaml);
        start(Runnable::run);
    }

    static Deployment standalone(Path directory, String yaml) throws IOException {
        return new Deployment(directory, null, yaml);
    }

    static Deployment threeNodes(Path directory) throws IOException {
        Path data = Files.createDirectories(directory.resolve("etcd"));
        return new Deployment(directory, EtcdProcess.start(data), "");
    }

    private TestBroker launch(int i) {
        List<String> all = new ArrayList<>(List.of("admin.enabled=true", "admin.port=0"));
        all.addAll(List.of("storage.enabled=true", "storage.sync=os", "storage.reserve=0"));
        all.add("node.data=" + directory.resolve("n" + i));
        if (etcd != null) {
            all.addAll(
                    List.of(
                            "cluster.enabled=true",
                            "cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                            // An adoption that a slow-starting node interrupts may repeat jobs.
                            "cluster.adoption.delay=2m",
                            "cluster.node=n" + i,
                            "cluster.link.port=0",
                            "cluster.replicas=3",
                            "cluster.replication.slots=3",
                            "cluster.etcd.endpoints=" + etcd.endpoint()));
        }
        return TestBroker.configured(file, all.toArray(String[]::new));
    }

    private void start(Executor starter) {
        List<CompletableFuture<TestBroker>> starting =
                IntStream.range(0, etcd == null ? 1 : 3)
                        .mapToObj(i -> CompletableFuture.supplyAsync(() -> launch(i), starter))
                        .toList();
        for (CompletableFuture<TestBroker> each : starting) {
            TestBroker node = each.orTimeout(2, TimeUnit.MINUTES).join();
            nodes.add(node);
            try (var admin = node.admin()) {
                adminUrls.add(admin.url());
            }
        }
        for (int i = 0; etcd != null && i < size(); i++) {
            int node = i;
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(
                            () ->
                                    call(node, "GET", "/cluster", null)
                                            .at("/replication/settled")
                                            .asBoolean());
        }
    }

    /** Stops every node while its clients are connected, and starts it again on its data. */
    void restart() {
        stop();
        // Together, since each waits for a majority of its store.
        start(Thread.ofPlatform().daemon()::start);
    }

    private void stop() {
        nodes.reversed().forEach(TestBroker::stop);
        nodes.forEach(TestBroker::close);
        nodes.clear();
        adminUrls.clear();
    }

    int size() {
        return nodes.size();
    }

    /** A standalone broker stands for every node. */
    TestBroker node(int index) {
        return nodes.get(index % size());
    }

    /** Calls the admin API, which must succeed. */
    JsonNode call(int node, String method, String path, @Nullable Map<String, ?> body) {
        HttpResponse<String> answer = send(node, method, path, body);
        assertThat(answer.statusCode())
                .as("%s %s: %s", method, path, answer.body())
                .isBetween(200, 299);
        return JsonMapper.shared().readTree(answer.body());
    }

    HttpResponse<String> send(int node, String method, String path, @Nullable Map<String, ?> body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(adminUrls.get(node % size()) + path))
                        .timeout(Duration.ofSeconds(60))
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                body == null
                                        ? BodyPublishers.noBody()
                                        : BodyPublishers.ofString(
                                                JsonMapper.shared().writeValueAsString(body)))
                        .build();
        try {
            return http.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try (etcd;
                http) {
            stop();
        }
    }

    @Override
    public String toString() {
        return etcd == null ? "standalone" : "three nodes";
    }
}
