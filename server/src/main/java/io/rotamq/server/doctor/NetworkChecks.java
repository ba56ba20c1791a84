package io.rotamq.server.doctor;

import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.Listener;
import io.rotamq.formats.address.Peer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the node's own ports, and the names and ports of the hosts that it is configured with. */
final class NetworkChecks {
    private static final String PORTS = "ports";
    private static final String NAMES = "names";
    private static final int CONNECT_MILLIS = 1_500;
    private static final int PATIENCE_SECONDS = 10;

    private NetworkChecks() {}

    /** Holds each port until all are tried, so that two settings with one port are found too. */
    static void ownPorts(Configuration configuration, Consumer<Finding> report) {
        List<ServerSocket> bound = new ArrayList<>();
        List<String> free = new ArrayList<>();
        listeners(configuration)
                .forEach((setting, listener) -> {
                    try {
                        bound.add(new ServerSocket());
                        bound.getLast()
                                .bind(new InetSocketAddress(listener.host(), listener.port()));
                        free.add(String.valueOf(listener.port()));
                    } catch (IOException e) {
                        report.accept(cannotListen(setting, listener, e));
                    }
                });
        for (ServerSocket socket : bound) {
            try {
                socket.close();
            } catch (IOException e) {
                // It accepted nothing.
            }
        }
        if (!free.isEmpty()) {
            report.accept(Finding.ok(PORTS, "can listen on " + String.join(", ", free)));
        }
    }

    private static Finding cannotListen(String setting, Listener listener, IOException failure) {
        String cause = String.valueOf(failure.getMessage());
        String fix = "listen on an address of this machine";
        if (cause.contains("in use")) {
            fix =
                    "stop what listens there, or choose another port. If it is this node, check it"
                            + " with rotamq doctor --config FILE";
        } else if (cause.contains("denied")) {
            fix = "choose a port from 1024, or grant CAP_NET_BIND_SERVICE";
        }
        return Finding.error(
                PORTS,
                "cannot listen on %s:%d (%s): %s"
                        .formatted(listener.host(), listener.port(), setting, cause),
                fix);
    }

    private static Map<String, Listener> listeners(Configuration configuration) {
        Map<String, Listener> all = new LinkedHashMap<>();
        all.put("mqtt.port", configuration.listeners().mqtt());
        all.put("tls.port", configuration.listeners().tls());
        all.put("websocket.port", configuration.listeners().websocket());
        all.put("wss.port", configuration.listeners().wss());
        all.put("admin.port", configuration.admin());
        ClusterSettings cluster = configuration.cluster();
        String host = cluster.link().host();
        all.put("cluster.link.port", new Listener(cluster.enabled(), host, cluster.link().port()));
        all.put(
                "cluster.replication.port",
                new Listener(
                        cluster.enabled() && cluster.replication().replicas() > 1,
                        host,
                        cluster.replication().port()));
        for (Peer self : cluster.peers().find(cluster.node()).stream().toList()) {
            etcdPorts(cluster)
                    .map(self::port)
                    .forEach(port ->
                            all.put(
                                    "port " + port + " of cluster.peers",
                                    new Listener(true, host, port)));
        }
        all.values().removeIf(each -> !each.enabled() || each.port() == 0);
        return all;
    }

    /** Those on which a running peer always listens. */
    private static Stream<Integer> ports(Peer peer, ClusterSettings cluster) {
        Stream<Peer.Port> own =
                cluster.replication().replicas() > 1
                        ? Stream.of(Peer.Port.LINK, Peer.Port.RAFT)
                        : Stream.of(Peer.Port.LINK);
        return Stream.concat(own, etcdPorts(cluster)).map(peer::port);
    }

    private static Stream<Peer.Port> etcdPorts(ClusterSettings cluster) {
        return cluster.peers().supervisedEtcd()
                ? Stream.of(Peer.Port.ETCD_CLIENT, Peer.Port.ETCD_PEER, Peer.Port.SUPERVISOR)
                : Stream.empty();
    }

    /** All at once. The peers in {@code linked} run, so their ports must be open. */
    static void peers(Configuration configuration, Set<String> linked, Consumer<Finding> report) {
        ClusterSettings cluster = configuration.cluster();
        if (!cluster.enabled()) {
            return;
        }
        List<Peer> listed = cluster.peers().listed();
        if (!listed.isEmpty()
                && cluster.peers().find(cluster.node()).isEmpty()
                && linked.isEmpty()) {
            report.accept(
                    Finding.warning(
                            NAMES,
                            "this node would be named "
                                    + cluster.node()
                                    + ", which is not in cluster.peers",
                            "unless it is an additional node, add --set cluster.node=NAME"));
        }
        List<CompletableFuture<Finding>> probes = new ArrayList<>();
        for (Peer peer : listed) {
            List<Integer> ports =
                    peer.name().equals(cluster.node()) ? List.of() : ports(peer, cluster).toList();
            Target target =
                    new Target(peer.name(), peer.host(), ports, linked.contains(peer.name()));
            probes.add(start(target, () -> probe(target, listed)));
        }
        for (String endpoint :
                cluster.peers().supervisedEtcd() ? List.<String>of() : cluster.etcd().endpoints()) {
            URI uri = URI.create(endpoint.contains("://") ? endpoint : "http://" + endpoint);
            if (uri.getHost() != null && uri.getPort() > 0) {
                Target target = new Target("etcd", uri.getHost(), List.of(uri.getPort()), true);
                probes.add(start(target, () -> probe(target, List.of())));
            }
        }
        probes.forEach(probe -> report.accept(probe.join()));
    }

    private record Target(String name, String host, List<Integer> ports, boolean runs) {
        @Override
        public String toString() {
            return name + " at " + host;
        }
    }

    private static CompletableFuture<Finding> start(Target target, Supplier<Finding> probe) {
        return CompletableFuture.supplyAsync(probe, Thread::startVirtualThread)
                .completeOnTimeout(unresolved(target), PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static Finding unresolved(Target target) {
        return Finding.error(
                NAMES,
                "cannot resolve the name of " + target,
                "add " + target.host() + " to DNS or /etc/hosts, or configure its IP address");
    }

    private static Finding probe(Target target, List<Peer> listed) {
        InetAddress address;
        try {
            address = InetAddress.getByName(target.host());
        } catch (UnknownHostException e) {
            return unresolved(target);
        }
        if (address.isLoopbackAddress() && !listed.stream().allMatch(NetworkChecks::isOnLoopback)) {
            return Finding.error(
                    NAMES,
                    target + " resolves to " + address.getHostAddress() + ", unlike other peers",
                    "give " + target.host() + " its network address in /etc/hosts");
        }
        return target.ports().isEmpty()
                ? Finding.ok(
                        NAMES, "this node is " + target + " (" + address.getHostAddress() + ")")
                : connect(target, address);
    }

    private static boolean isOnLoopback(Peer peer) {
        try {
            return InetAddress.getByName(peer.host()).isLoopbackAddress();
        } catch (UnknownHostException reportedForThatPeer) {
            return true;
        }
    }

    private static Finding connect(Target target, InetAddress address) {
        List<Integer> refused = new ArrayList<>();
        for (int port : target.ports()) {
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            } catch (ConnectException e) {
                refused.add(port);
            } catch (IOException e) {
                return closed(target, "does not answer on port " + port + ": " + e.getMessage());
            }
        }
        if (refused.isEmpty()) {
            return Finding.ok(PORTS, target + " accepts connections on " + target.ports());
        }
        return target.runs()
                ? closed(target, "refuses connections on " + refused)
                : Finding.ok(
                        PORTS,
                        target + " can be reached, and does not listen on " + refused + " yet");
    }

    private static Finding closed(Target target, String problem) {
        String text = target + " " + problem;
        String fix =
                "start it, and open TCP " + target.ports() + " in the firewalls between the nodes";
        return target.runs() ? Finding.error(PORTS, text, fix) : Finding.warning(PORTS, text, fix);
    }
}
