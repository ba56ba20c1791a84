package io.rotamq.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.api.MetricsSource;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.Listener;
import io.rotamq.core.port.EventLog;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.replication.ReplicationStatus.Member;
import io.rotamq.replication.ReplicationStatus.ReplicaState;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The admin server over a real socket. */
@Timeout(30)
class AdminServerTest {
    private static final Listener ANY_PORT = new Listener(true, "127.0.0.1", 0);

    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
    private final List<MetricsSource> sources = new ArrayList<>();
    private volatile Phase phase = Phase.STARTING;
    private volatile List<Member> replicas = List.of();
    private volatile List<SupervisorStatus.Member> etcd = List.of();
    private AdminServer server;

    private final class Replicated implements Membership {
        @Override
        public Optional<Status> status() {
            return Optional.empty();
        }

        @Override
        public Optional<SupervisorStatus> supervisedEtcd() {
            return Optional.of(new SupervisorStatus("", etcd, 0, 0));
        }

        @Override
        public Optional<ReplicationStatus> replicationStatus() {
            var slot = new ReplicationStatus.Group("slot-0", "other", 1, true, replicas);
            return Optional.of(
                    new ReplicationStatus(3, "", false, List.of(), List.of(slot), List.of()));
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = AdminServer.listen(ANY_PORT, AdminAccess.NONE);
        server.serve(
                () -> phase,
                List.of(sink -> sources.forEach(each -> each.collect(sink))),
                new AdminServer.Services(
                        new NoGroups(),
                        Durability.NONE,
                        new Replicated(),
                        new NoPublisher(),
                        null,
                        EventLog.NONE,
                        () -> DrainStatus.OFF),
                List.of());
    }

    @AfterEach
    void stop() {
        server.stop();
        client.close();
    }

    /** A fenced node starts again in the same process. */
    @Test
    void freesItsPortWhenItStops() throws Exception {
        for (int round = 0; round < 5; round++) {
            assertThat(get("/health/live").statusCode()).isEqualTo(200);
            Listener same = new Listener(true, "127.0.0.1", server.port());
            server.stop();
            server = AdminServer.listen(same, AdminAccess.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"STARTING, 503, starting", "READY, 200, ready", "STOPPING, 503, stopping"})
    void isReadyOnlyBetweenStartAndStop(Phase now, int status, String text) throws Exception {
        phase = now;

        assertThat(get("/health/ready").statusCode()).isEqualTo(status);
        assertThat(get("/health/ready").body()).isEqualTo(text + "\n");
        assertThat(get("/health/live").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WAITING", "ABSENT"})
    void hasNotCaughtUpBeforeItsOwnEtcdServes(SupervisorStatus.State state) throws Exception {
        phase = Phase.READY;
        replicas = List.of(new Member("local", ReplicaState.IN_SYNC, 0));
        etcd = List.of(etcdOf("local", state), etcdOf("third", SupervisorStatus.State.SERVING));
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(503);
        assertThat(get("/health/caught-up").body()).isEqualTo("catching up: etcd\n");

        etcd = List.of(etcdOf("local", SupervisorStatus.State.SERVING), etcdOf("third", state));
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(200);
    }

    private static SupervisorStatus.Member etcdOf(String node, SupervisorStatus.State state) {
        return new SupervisorStatus.Member(new Peer(node, "localhost", Peer.DEFAULT_PORT), state);
    }

    @Test
    void hasCaughtUpOnceItsOwnReplicasWereInSync() throws Exception {
        Member lagging = new Member("local", ReplicaState.LAGGING, 500);
        assertThat(get("/health/caught-up").body()).isEqualTo("starting\n");
        phase = Phase.READY;
        replicas = List.of(lagging);
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(503);
        assertThat(get("/health/caught-up").body()).isEqualTo("catching up: slot-0\n");
        assertThat(get("/health/ready").statusCode()).isEqualTo(200);

        replicas =
                List.of(
                        new Member("local", ReplicaState.IN_SYNC, 0),
                        new Member("third", ReplicaState.DOWN, -1));
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(200);
        replicas = List.of(lagging);
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(200);
        phase = Phase.STOPPING;
        assertThat(get("/health/caught-up").statusCode()).isEqualTo(503);
    }

    @Test
    void showsWhatItsSourcesReport() throws Exception {
        sources.add(sink -> {
            sink.with("reason", "queue_full")
                    .counter("rotamq_dropped_total", "Messages dropped.", 3);
            sink.gauge("rotamq_connections", "Connections.", 17);
        });
        sources.add(sink ->
                sink.with("reason", "expi\"red\n").counter("rotamq_dropped_total", "ignored", 4));

        HttpResponse<String> response = get("/metrics");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type"))
                .hasValue("text/plain; version=0.0.4; charset=utf-8");
        assertThat(response.body())
                .contains(
                        """
                        # HELP rotamq_connections Connections.
                        # TYPE rotamq_connections gauge
                        rotamq_connections 17.0
                        """)
                .contains(
                        """
                        # HELP rotamq_dropped_total Messages dropped.
                        # TYPE rotamq_dropped_total counter
                        rotamq_dropped_total{reason="expi\\"red\\n"} 4.0
                        rotamq_dropped_total{reason="queue_full"} 3.0
                        """);
    }

    @Test
    void asksItsSourcesAtEachScrape() throws Exception {
        double[] value = {1};
        sources.add(sink -> sink.gauge("rotamq_sessions", "Sessions.", value[0]));

        assertThat(get("/metrics").body()).contains("\nrotamq_sessions 1.0\n");
        value[0] = 2;
        assertThat(get("/metrics").body()).contains("\nrotamq_sessions 2.0\n");
    }

    @Test
    void showsTheVirtualMachine() throws Exception {
        assertThat(get("/metrics").body())
                .containsPattern("\njvm_memory_used_bytes\\{area=\"heap\"} [1-9]")
                .containsPattern("\njvm_memory_max_bytes\\{area=\"heap\"} [1-9]")
                .containsPattern("\njvm_gc_collections_total\\{gc=\"[^\"]+\"} \\d")
                .containsPattern("\njvm_gc_collection_seconds_total\\{gc=\"[^\"]+\"} \\d")
                .containsPattern("\njvm_buffer_pool_used_bytes\\{pool=\"direct\"} \\d")
                .containsPattern("\njvm_threads_current [1-9]")
                .containsPattern("\nprocess_cpu_seconds_total [0-9]")
                .containsPattern("\nprocess_open_fds [1-9]")
                .containsPattern("\nprocess_start_time_seconds 1\\.\\d+E9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/health", "/metrics/x", "/health/live/x", "/METRICS"})
    void knowsNoOtherPath(String path) throws Exception {
        assertThat(get(path).statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE", "PATCH", "OPTIONS"})
    void refusesOtherMethods(String method) throws Exception {
        for (String path : List.of("/health/live", "/health/ready", "/metrics")) {
            HttpResponse<String> response =
                    client.send(
                            request(path).method(method, BodyPublishers.ofString("x")).build(),
                            BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(405);
            assertThat(response.headers().firstValue("Allow")).hasValue("GET, HEAD");
        }
    }

    @Test
    void answersHeadWithoutABody() throws Exception {
        phase = Phase.READY;
        HttpResponse<String> response =
                client.send(request("/health/ready").HEAD().build(), BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEmpty();
        assertThat(get("/health/ready").statusCode()).isEqualTo(200);
    }

    @Test
    void saysWhyItCannotListen() {
        Listener taken = new Listener(true, "127.0.0.1", server.port());

        assertThatThrownBy(() -> AdminServer.listen(taken, AdminAccess.NONE))
                .isInstanceOf(IOException.class)
                .hasMessage(
                        "cannot listen on 127.0.0.1:%d (admin): Address already in use"
                                .formatted(server.port()));
        Listener nowhere = new Listener(true, "host.invalid", 0);
        assertThatThrownBy(() -> AdminServer.listen(nowhere, AdminAccess.NONE))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot listen on host.invalid:0 (admin): unknown host");
    }

    @Test
    void listensNoLongerWhenStopped() {
        server.stop();

        assertThatThrownBy(() -> get("/health/live")).isInstanceOf(IOException.class);
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).GET().build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofSeconds(10));
    }
}
