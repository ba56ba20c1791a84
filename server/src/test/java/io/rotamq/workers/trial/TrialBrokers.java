package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.rotamq.launcher.Commands;
import io.rotamq.launcher.EtcdProcess;
import io.rotamq.launcher.FreePort;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker in this process, or three replicating nodes of which the last can be killed. */
public final class TrialBrokers implements AutoCloseable {
    private final Path directory;
    private final List<TestBroker> survivors = new ArrayList<>();
    private final List<Admin> admins = new ArrayList<>();
    private final EtcdProcess etcd;
    private final List<String> common = new ArrayList<>();
    private final int lastPort = FreePort.take();
    private BrokerProcess last;

    private TrialBrokers(Path directory, EtcdProcess etcd) {
        this.directory = directory;
        this.etcd = etcd;
    }

    /** Settings are {@code key=value}. */
    public static TrialBrokers standalone(Path directory, String... settings) {
        TrialBrokers brokers = new TrialBrokers(directory, null);
        brokers.add("broker", List.of(settings));
        return brokers;
    }

    public static TrialBrokers cluster(Path directory, String... settings) throws IOException {
        TrialBrokers brokers =
                new TrialBrokers(
                        directory,
                        EtcdProcess.start(Files.createDirectories(directory.resolve("etcd"))));
        brokers.common.addAll(List.of(settings));
        boolean started = false;
        try {
            brokers.add("n0", brokers.member("n0"));
            brokers.add("n1", brokers.member("n1"));
            brokers.restore();
            started = true;
            return brokers;
        } finally {
            if (!started) {
                brokers.close();
            }
        }
    }

    /** One that is never killed. */
    public TestBroker broker() {
        return survivors.getFirst();
    }

    /**
     * Declares a stream of the topics NAME/KEY with a key_shared group, and returns its filter.
     *
     * @param options of {@code rotamq streams subscribe}
     */
    public String declare(String name, String... options) {
        streams(
                "create",
                name,
                "--topic",
                name + "/#",
                "--partitions",
                "4",
                "--key",
                "topic",
                "--slots",
                isCluster() ? "3" : "1");
        streams("subscribe", name, "workers", "--type", "key_shared", List.of(options));
        return "$share/workers/" + name + "/#";
    }

    /** The output of {@code rotamq streams}, which must succeed. */
    public String streams(Object... arguments) {
        return Cli.output(
                Commands.of("streams", Commands.of(arguments), "--admin", admins.getFirst().url())
                        .toArray(String[]::new));
    }

    /** The group that {@link #declare} made, as the API shows it. */
    public JsonNode group(String name) throws IOException {
        URI uri =
                URI.create(
                        admins.getFirst().url()
                                + "/api/v1/streams/"
                                + name
                                + "/subscriptions/workers");
        try (InputStream in = uri.toURL().openStream()) {
            return JsonMapper.shared().readTree(in);
        }
    }

    /** The group's jobs that are not done, running or not. */
    public long lag(String name) throws IOException {
        return group(name).required("lag").asLong();
    }

    /** A group's members on all nodes, offline ones included; 0 if there is no such group. */
    int members(String filter) {
        Cli group = Cli.run("groups", "show", filter, "--json", "--admin", admins.getFirst().url());
        return group.status() == 0
                ? JsonMapper.shared().readTree(group.out()).required("members").size()
                : 0;
    }

    /** Whether {@link #broker} itself knows a member of the plain group. */
    boolean routesTo(String share, String filter) throws IOException {
        String query = "?share=" + share + "&filter=" + URLEncoder.encode(filter, UTF_8);
        try (InputStream in =
                URI.create(admins.getFirst().url() + "/groups" + query).toURL().openStream()) {
            return !JsonMapper.shared().readTree(in).path("members").isEmpty();
        }
    }

    /** The nodes in the order in which a worker is given them: the survivors take turns. */
    List<Integer> ports(int worker) {
        List<Integer> ports = new ArrayList<>(survivors.stream().map(TestBroker::port).toList());
        Collections.rotate(ports, worker);
        if (etcd != null) {
            ports.add(lastPort);
        }
        return ports;
    }

    boolean isCluster() {
        return etcd != null;
    }

    void killLastNode() {
        last.kill();
        last = null;
    }

    /** Starts the last node if it is down, and waits until every slot has all its replicas. */
    void restore() throws IOException {
        if (etcd == null || last != null) {
            return;
        }
        last =
                BrokerProcess.start(
                        directory.resolve("n2"),
                        Commands.of(
                                        member("n2"),
                                        "mqtt.port=" + lastPort,
                                        BrokerProcess.ADMINISTERED)
                                .toArray(String[]::new));
        try (Admin admin = last.admin()) {
            await().atMost(Duration.ofMinutes(3))
                    .until(
                            () ->
                                    Stream.concat(admins.stream(), Stream.of(admin))
                                            .allMatch(
                                                    each ->
                                                            JsonMapper.shared()
                                                                    .readTree(each.cluster())
                                                                    .at("/replication/settled")
                                                                    .asBoolean()));
        }
    }

    @Override
    public void close() {
        try (etcd) {
            if (last != null) {
                killLastNode();
            }
            admins.forEach(Admin::close);
            survivors.forEach(TestBroker::close);
        }
    }

    private void add(String name, List<String> settings) {
        survivors.add(
                TestBroker.durable(
                        directory.resolve(name),
                        Commands.of(settings, "admin.enabled=true", "admin.port=0")
                                .toArray(String[]::new)));
        admins.add(survivors.getLast().admin());
    }

    private List<String> member(String name) {
        return Commands.of(
                common,
                "cluster.enabled=true",
                "cluster.node=" + name,
                "cluster.link.port=0",
                "cluster.replicas=3",
                "cluster.replication.slots=3",
                "cluster.etcd.lease-ttl=10s", // outlasts a busy machine
                "cluster.etcd.endpoints=" + etcd.endpoint());
    }
}
