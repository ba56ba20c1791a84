package io.rotamq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.EtcdProcess;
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
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One broker with storage, or three with three replicas, in this process. */
final class Deployment extends TestCluster {
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<String> names;

    private Deployment(Path directory, @Nullable EtcdProcess etcd, List<String> settings) {
        super(directory, etcd, settings);
        names = etcd == null ? List.of("n0") : List.of("n0", "n1", "n2");
        names.forEach(name -> node(name).start());
        awaitReplicas();
    }

    static Deployment standalone(Path directory, String yaml) throws IOException {
        Path file = Files.createDirectories(directory).resolve("rotamq.yaml");
        return new Deployment(
                directory, null, List.of("--config=" + Files.writeString(file, yaml)));
    }

    static Deployment threeNodes(Path directory) {
        return new Deployment(
                directory,
                startEtcd(directory),
                List.of(
                        "cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                        // An adoption that a slow-starting node interrupts may repeat jobs.
                        "cluster.adoption.delay=2m",
                        "cluster.replicas=3",
                        "cluster.replication.slots=3"));
    }

    private void awaitReplicas() {
        if (etcd != null) {
            awaitSettled();
        }
    }

    /** Stops every node while its clients are connected, and starts it again on its data. */
    void restart() {
        stop(names.reversed().toArray(String[]::new));
        start(names.toArray(String[]::new)); // together, since each waits for a majority
        awaitReplicas();
    }

    int size() {
        return names.size();
    }

    /** A standalone broker stands for every node. */
    ClusterNode node(int index) {
        return node(names.get(index % size()));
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
                HttpRequest.newBuilder(URI.create(node(node).admin().url() + path))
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
        try (http) {
            super.close();
        }
    }

    @Override
    public String toString() {
        return etcd == null ? "standalone" : "three nodes";
    }
}
