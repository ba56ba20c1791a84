package io.rotamq.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An etcd member on free ports, which keeps its data and ports when restarted. Its log lies beside
 * its data. For use by one thread; it ends with its workspace, or with the JVM.
 */
public final class EtcdProcess implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 10_000;

    private final Workspace workspace;
    private final URI endpoint;
    private final Path data;
    private final List<String> command;
    private @Nullable Child process;

    private EtcdProcess(
            Workspace workspace,
            List<String> wrapper,
            String origin,
            String name,
            Map<String, String> peers,
            String... options) {
        this.workspace = workspace;
        endpoint = URI.create(origin + ":" + FreePort.take());
        data = workspace.directory().resolve("etcd-" + endpoint.getPort());
        command =
                Commands.of(
                        wrapper,
                        "etcd",
                        "--name=" + name,
                        "--data-dir=" + data,
                        "--listen-client-urls=" + endpoint,
                        "--advertise-client-urls=" + endpoint,
                        "--listen-peer-urls=" + peers.get(name),
                        "--initial-advertise-peer-urls=" + peers.get(name),
                        peers.entrySet().stream()
                                .map(peer -> peer.getKey() + "=" + peer.getValue())
                                .collect(Collectors.joining(",", "--initial-cluster=", "")),
                        "--log-level=warn",
                        "--logger=zap",
                        List.of(options));
    }

    /**
     * Prepares a single member without starting it.
     *
     * @param wrapper a command that runs it, such as nsenter; may be empty
     * @param host the IP address for clients
     */
    public static EtcdProcess prepare(Workspace workspace, List<String> wrapper, String host) {
        return new EtcdProcess(workspace, wrapper, "http://" + host, "one", onePeer());
    }

    /** Starts a single member on the loopback interface, in a new directory in this one. */
    public static EtcdProcess start(Path parent, String... options) {
        return local(parent, "http", "one", onePeer(), options).start();
    }

    /** Starts it and waits until it serves requests, or with TLS until it listens. */
    public EtcdProcess start() {
        launch();
        awaitServing();
        return this;
    }

    /** A single member with TLS; the options name the certificates. */
    public static EtcdProcess startEncrypted(Path parent, String... options) {
        return local(parent, "https", "one", onePeer(), options).start();
    }

    /** Starts the members of one etcd cluster. */
    public static List<EtcdProcess> cluster(Path parent, int size) {
        Map<String, String> peers = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            peers.put("member" + i, peerUrl());
        }
        List<EtcdProcess> members = new ArrayList<>();
        peers.keySet().forEach(name -> members.add(local(parent, "http", name, peers)));
        members.forEach(EtcdProcess::launch);
        members.forEach(EtcdProcess::awaitServing);
        return members;
    }

    private static EtcdProcess local(
            Path parent, String scheme, String name, Map<String, String> peers, String... options) {
        try {
            Workspace workspace = new Workspace(Files.createTempDirectory(parent, "etcd"));
            return new EtcdProcess(
                    workspace, List.of(), scheme + "://" + LOOPBACK, name, peers, options);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> onePeer() {
        return Map.of("one", peerUrl());
    }

    private static String peerUrl() {
        return "http://" + LOOPBACK + ":" + FreePort.take();
    }

    private void launch() {
        try {
            process = workspace.spawn(data.getFileName().toString(), command);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run etcd (Debian: etcd-server)", e);
        }
    }

    /**
     * etcd listens before it has stored its member list, and never serves again if it is killed in
     * between.
     */
    private void awaitServing() {
        if (endpoint.getScheme().equals("http")) {
            process().await("etcd to serve requests", () -> get("/health").contains("true"));
        } else {
            awaitListening();
        }
    }

    private void awaitListening() {
        process()
                .await(
                        "etcd to listen",
                        () -> {
                            try (Socket socket = new Socket()) {
                                socket.connect(
                                        new InetSocketAddress(endpoint.getHost(), port()),
                                        TIMEOUT_MILLIS);
                                return true;
                            }
                        });
    }

    private String get(String path) throws IOException {
        URLConnection connection = endpoint.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    public Child process() {
        return requireNonNull(process, "not started");
    }

    /** What it has logged since its last start. */
    public String output() {
        try {
            return process().output();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The URL for clients. */
    public String endpoint() {
        return endpoint.toString();
    }

    public int port() {
        return endpoint.getPort();
    }

    /** The settings with which a node joins this etcd's cluster, with one replica. */
    public List<String> settingsFor(String node) {
        return List.of(
                "cluster.enabled=true",
                "cluster.replicas=1",
                "cluster.node=" + node,
                "cluster.link.port=0",
                "cluster.etcd.endpoints=" + endpoint);
    }

    /** The value of a Prometheus metric without labels. */
    public double metric(String name) throws IOException {
        return get("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow(() -> new IOException("etcd has no metric " + name));
    }

    /** Sends SIGSTOP. */
    public void suspend() {
        process().signal("STOP");
    }

    /** Sends SIGCONT. */
    public void unsuspend() {
        process().signal("CONT");
    }

    /** Sends SIGKILL and waits. */
    public void kill() {
        process().kill();
    }

    /** Starts it again and waits only until it listens, since it may lack a quorum. */
    public void restart() {
        launch();
        awaitListening();
    }

    /** Kills it and deletes its data. */
    public void wipe() {
        kill();
        try {
            Workspace.delete(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
