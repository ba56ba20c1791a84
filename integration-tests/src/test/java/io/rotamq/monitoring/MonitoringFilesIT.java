package io.rotamq.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.formats.address.Peer;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The shipped Grafana dashboard and alert rules use only what running brokers export. */
class MonitoringFilesIT {
    private static final Path FILES = Path.of("../deploy/monitoring");
    private static final Pattern METRIC = Pattern.compile("\\b(rotamq|jvm|process)_\\w*[a-z]\\b");
    private static final Pattern LABEL = Pattern.compile("\\b(?!job|instance)[a-z]+(?=!?=~?\")");
    private static final Pattern SELECTOR = Pattern.compile("(\\w+)(\\{[^}]*})");

    private static Scrape exported;

    @BeforeAll
    static void scrapeAStandaloneAndAReplicatedBroker(@TempDir Path directory) throws Exception {
        List<String> lines = new ArrayList<>();
        Path bridged =
                Files.writeString(
                        directory.resolve("bridged.yaml"),
                        "bridges: [{name: b, addresses: '127.0.0.1:%d', topics: [{pattern: a}]}]"
                                .formatted(FreePort.take()));
        try (TestBroker broker =
                TestBroker.configured(bridged, "admin.enabled=true", "admin.port=0")) {
            lines.addAll(
                    Scrape.of(broker).lines().stream()
                            .filter(line -> line.startsWith("rotamq_bridge_"))
                            .toList());
        }
        try (TestBroker broker =
                TestBroker.durable(
                        directory.resolve("standalone"), "admin.enabled=true", "admin.port=0")) {
            post(
                    broker,
                    "",
                    "{\"name\": \"s\", \"topics\": [\"s/#\"], \"key\": \"topic\","
                            + " \"sequence.number\": \"json:n\"}");
            post(broker, "/s/subscriptions", "{\"share\": \"g\", \"filter\": \"s/#\"}");
            broker.v5().subscribe("$share/g/jobs", 1);
            lines.addAll(Scrape.of(broker).lines());
        }
        Path folder = directory.resolve("conf");
        ClusterFolder.create(folder, Peer.parseAll("n1=127.0.0.1"), List.of());
        try (TestBroker broker =
                TestBroker.durable(
                        directory.resolve("replicated"),
                        "admin.enabled=true",
                        "admin.port=0",
                        "cluster.peers=n1=127.0.0.1:" + FreePort.takeRange(Peer.PORTS),
                        "cluster.node=n1",
                        "cluster.replicas=3",
                        "cluster.ca.certificate=" + folder.resolve("cluster-ca.pem"),
                        "cluster.ca.private-key=" + folder.resolve("cluster-ca.key"))) {
            lines.addAll(
                    await().atMost(Duration.ofMinutes(1))
                            .until(
                                    () -> Scrape.of(broker),
                                    scrape ->
                                            !scrape.series("rotamq_replication_lag_entries")
                                                    .isEmpty())
                            .lines());
        }
        exported = new Scrape(lines);
    }

    @Test
    void grafanaPanelsQueryExportedMetrics() {
        JsonNode dashboard = JsonMapper.shared().readTree(FILES.resolve("grafana-dashboard.json"));
        assertThat(dashboard.findValuesAsString("expr")).isNotEmpty().allSatisfy(this::check);
        check(String.join(" ", dashboard.findValuesAsString("query")));
    }

    @Test
    void alertRulesQueryExportedMetrics() throws IOException {
        Object yaml =
                new Load(LoadSettings.builder().build())
                        .loadFromString(Files.readString(FILES.resolve("alerts.yaml")));
        JsonNode rules = JsonMapper.shared().valueToTree(yaml);
        JsonNode recorded = rules.findParent("record");
        assertThat(rules.findValuesAsString("expr"))
                .isNotEmpty()
                .map(query ->
                        query.replace(
                                recorded.get("record").asString(), recorded.get("expr").asString()))
                .allSatisfy(this::check);
    }

    @Test
    void theManualNamesExportedMetrics() throws IOException {
        check(Files.readString(Path.of("../docs/operations/monitoring.md")));
        String metrics = Files.readString(Path.of("../docs/reference/metrics.md"));
        check(metrics.substring(metrics.indexOf("## Groups"), metrics.indexOf("## Streams")));
        check(metrics.substring(metrics.indexOf("## Latency"), metrics.indexOf("## Replication")));
    }

    private void check(String queries) {
        assertThat(find(METRIC, queries))
                .isNotEmpty()
                .allMatch(name -> !exported.series(name).isEmpty(), "is exported");
        for (MatchResult selector : SELECTOR.matcher(queries).results().toList()) {
            for (String label : find(LABEL, selector.group(2))) {
                assertThat(exported.series(selector.group(1)))
                        .first()
                        .asString()
                        .contains(label + "=\"");
            }
        }
    }

    private static List<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }

    private static void post(TestBroker broker, String path, String json) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(broker.admin().url() + "/api/v1/streams" + path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }
}
