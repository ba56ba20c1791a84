package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One of {@link ThreeNodes}: a process that can be stopped, killed, made to stand still and started
 * again on its data; alone in the network if a test wants. Its ports for clients change with each
 * start, those for other nodes do not. Used by the thread of the test.
 */
final class BrokerNode {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final JsonMapper JSON = new JsonMapper();

    final String name;
    final LinkRelay link;
    final TcpRelay etcd;
    private final Path data;
    private final List<String> settings;
    private final Queue<RawClient> clients = new ConcurrentLinkedQueue<>();
    private volatile @Nullable BrokerProcess process;
    private @Nullable Admin admin;

    BrokerNode(String name, Path data, LinkRelay link, TcpRelay etcd, Stream<String> settings) {
        this.name = name;
        this.data = data;
        this.link = link;
        this.etcd = etcd;
        this.settings =
                Stream.concat(
                                Stream.of(
                                        BrokerProcess.ADMINISTERED,
                                        "storage.sync=os",
                                        "websocket.enabled=true",
                                        "websocket.port=0",
                                        "cluster.enabled=true",
                                        "cluster.node=" + name,
                                        "cluster.link.advertise=" + link.address(),
                                        "cluster.etcd.endpoints=127.0.0.1:" + etcd.port()),
                                settings)
                        .toList();
    }

    /** Starts it, again perhaps, with these settings besides; its data lies where it lay. */
    void start(String... more) {
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(more));
        try {
            BrokerProcess started = BrokerProcess.start(data, all.toArray(String[]::new));
            process = started;
            admin = started.admin();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerProcess process() {
        BrokerProcess running = process;
        assertThat(running).as("%s was started", name).isNotNull();
        return running;
    }

    int port() {
        return process().port();
    }

    int webSocketPort() {
        return process().webSocketPort();
    }

    /** Of the process that runs; 0 if none does. */
    long pid() {
        BrokerProcess running = process;
        return running == null ? 0 : running.pid();
    }

    /** SIGKILL. */
    void kill() {
        process().kill();
        process = null;
    }

    /** SIGTERM, and the end; it says that all went well. */
    void stop() {
        assertThat(process().stop()).as("exit status of %s", name).isZero();
        process = null;
    }

    /** Stands still from now on: SIGSTOP. */
    void suspend() {
        process().signal("STOP");
    }

    /** Goes on: SIGCONT. */
    void unsuspend() {
        process().signal("CONT");
    }

    // ---- clients

    /** A connection on which nothing was sent. */
    RawClient open() {
        RawClient client = RawClient.connect(port());
        clients.add(client);
        return client;
    }

    RawClient client(ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect);
        return client;
    }

    /** An MQTT 5 client with an identifier of its own and a clean start. */
    RawClient v5() {
        return client(ConnectPacket.v5(Fresh.id()));
    }

    // ---- what it knows

    Admin admin() {
        Admin running = admin;
        assertThat(running).as("admin port of %s", name).isNotNull();
        return running;
    }

    /** The cluster as this node sees it. */
    JsonNode cluster() {
        return JSON.readTree(admin().cluster());
    }

    /** Whether it has a link to that node. */
    boolean reaches(BrokerNode other) {
        return peer(other).path("reachable").asBoolean(false);
    }

    /** What it says of that node; without anything if it knows none. */
    JsonNode peer(BrokerNode other) {
        for (JsonNode peer : cluster().path("peers")) {
            if (peer.path("node").asString().equals(other.name)) {
                return peer;
            }
        }
        return JSON.createObjectNode();
    }

    /** Frames that it sent to the others so far. */
    long framesSent() {
        long frames = 0;
        for (JsonNode peer : cluster().path("peers")) {
            frames += peer.path("frames-sent").asLong();
        }
        return frames;
    }

    /** Requests to etcd so far. */
    long etcdRequests() {
        return cluster().path("etcd").path("requests").asLong();
    }

    /** Until this node sees so many connected members of the group. */
    void awaitMembers(String share, String filter, int count) {
        await(share, filter, count, member -> member.path("connected").asBoolean());
    }

    /**
     * Until this node knows what the client has subscribed to at another one: what it subscribes to
     * after that is told after that.
     */
    void awaitSubscriptions(RawClient client) {
        String filter = Fresh.topic();
        client.subscribe("$share/seen/" + filter, 0);
        awaitMembers("seen", filter, 1);
    }

    /** The same with those that are away and keep their turn. */
    void awaitTurns(String share, String filter, int count) {
        await(
                share,
                filter,
                count,
                member ->
                        member.path("connected").asBoolean()
                                || member.path("keeps-turn").asBoolean());
    }

    private void await(String share, String filter, int count, Predicate<JsonNode> counts) {
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(
                        () ->
                                assertThat(members(share, filter).filter(counts).count())
                                        .as("members that %s sees", name)
                                        .isEqualTo(count));
    }

    /** On which node each member of the group is, as this one shows it. */
    Map<String, String> places(String share, String filter) {
        return members(share, filter)
                .collect(
                        Collectors.toMap(
                                member -> member.path("client-id").asString(),
                                member -> member.path("node").asString()));
    }

    private Stream<JsonNode> members(String share, String filter) {
        return JSON.readTree(admin().group(share, filter)).path("members").valueStream();
    }

    void close() {
        clients.forEach(RawClient::close);
        BrokerProcess running = process;
        if (running != null) {
            running.close();
        }
        link.close();
        etcd.close();
    }
}
