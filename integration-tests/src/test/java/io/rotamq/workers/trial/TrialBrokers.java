package io.rotamq.workers.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker in this process, or three replicating nodes of which the last can be killed. */
public final class TrialBrokers extends TestCluster {
    private static final String LAST = "n2";

    private final int lastPort = FreePort.take();

    private TrialBrokers(Path directory, EtcdProcess etcd, String... settings) {
        super(directory, etcd, List.of(settings));
    }

    /** Settings are {@code key=value}. */
    public static TrialBrokers standalone(Path directory, String... settings) {
        TrialBrokers brokers = new TrialBrokers(directory, null, settings);
        brokers.node("broker").start();
        return brokers;
    }

    public static TrialBrokers cluster(Path directory, String... settings) {
        TrialBrokers brokers = new TrialBrokers(directory, startEtcd(directory), settings);
        brokers.settings.add("cluster.replicas=3");
        brokers.settings.add("cluster.replication.slots=3");
        brokers.settings.add("cluster.etcd.lease-ttl=10s"); // outlasts a busy machine
        try {
            // They restart on these, which no other process may take meanwhile.
            for (String name : List.of("n0", "n1", LAST)) {
                int port = name.equals(LAST) ? brokers.lastPort : FreePort.take();
                brokers.node(name)
                        .settings
                        .addAll(List.of("mqtt.port=" + port, "admin.port=" + FreePort.take()));
            }
            brokers.node("n0").start();
            brokers.node("n1").start();
            brokers.restore();
            return brokers;
        } catch (RuntimeException | AssertionError e) {
            brokers.close();
            throw e;
        }
    }

    /** One that is never killed. */
    public TestBroker broker() {
        return running().getFirst().broker();
    }

    String adminUrl() {
        return running().getFirst().admin().url();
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
                Commands.of("streams", Commands.of(arguments), "--admin", adminUrl())
                        .toArray(String[]::new));
    }

    /** Runs a {@code rotamq groups} command on the group that {@link #declare} made. */
    public void groups(String command, String name, String... arguments) {
        Cli.output(
                Commands.of(
                                "groups",
                                command,
                                "$share/workers/" + name + "/#",
                                List.of(arguments),
                                "--admin",
                                adminUrl())
                        .toArray(String[]::new));
    }

    /** The group that {@link #declare} made, as the API shows it. */
    public JsonNode group(String name) throws IOException {
        URI uri = URI.create(adminUrl() + "/api/v1/streams/" + name + "/subscriptions/workers");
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
        Cli group = Cli.run("groups", "show", filter, "--json", "--admin", adminUrl());
        return group.status() == 0
                ? JsonMapper.shared().readTree(group.out()).required("members").size()
                : 0;
    }

    /** Whether {@link #broker} itself knows a member of the plain group. */
    boolean routesTo(String share, String filter) throws IOException {
        String query = "?share=" + share + "&filter=" + URLEncoder.encode(filter, UTF_8);
        try (InputStream in =
                URI.create(adminUrl() + "/api/v1/group" + query).toURL().openStream()) {
            return !JsonMapper.shared().readTree(in).path("members").isEmpty();
        }
    }

    /** The nodes in the order in which a worker is given them: the survivors take turns. */
    List<Integer> ports(int worker) {
        List<Integer> ports =
                new ArrayList<>(
                        running().stream()
                                .filter(each -> !each.name.equals(LAST))
                                .map(ClusterNode::port)
                                .toList());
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
        kill(LAST);
    }

    /** Starts the last node if it is down, and waits until every slot has all its replicas. */
    void restore() {
        if (isCluster() && !node(LAST).isRunning()) {
            node(LAST).inOwnProcess().start();
            awaitSettled();
        }
    }
}
