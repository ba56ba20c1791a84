package io.rotamq.bench.table.reconnect;

import io.rotamq.bench.measure.Build;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.HttpEndpoint;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Starts the broker of a setup, with the certificates, users or login service that it needs. */
final class Brokers implements AutoCloseable {
    private static final Duration HOOK_DELAY = Duration.ofMillis(200);

    /** The default of {@code security.http.max-concurrent}. */
    private static final int HOOK_CALLS = 256;

    private static final String PASSWORD = "chosen-password";
    private static final int TIMED_LOGINS = 5;
    private static final String CLOSED = "security.allow-anonymous=false";
    private static final List<String> TLS =
            Commands.words(
                    "tls.enabled=true tls.port=0 tls.certificate=server.pem"
                            + " tls.private-key=server.key");

    private final Harness harness;
    private final HttpEndpoint hook = HttpEndpoint.start(() -> Wait.pause(HOOK_DELAY));

    Brokers(Harness harness) throws IOException {
        this.harness = harness;
    }

    /** The options with which {@code rotamq bench fleet} gets in. */
    static String clientOptions(Setup.Kind kind) {
        return switch (kind) {
            case CLUSTER, SMALL_HEAP_CLUSTER, PLAIN -> "";
            case TLS -> "--ca-file ca.pem";
            case CLIENT_CERTIFICATES -> "--ca-file ca.pem --cert device.pem --key device.key";
            case PASSWORDS, HOOK -> "--username {id} --password " + PASSWORD;
        };
    }

    Target rotamq(Build build, Setup setup) throws IOException {
        return switch (setup.kind()) {
            case CLUSTER -> cluster(build);
            case SMALL_HEAP_CLUSTER -> cluster(build.withHeap("512m"));
            case PLAIN -> build.node();
            case TLS -> tlsNode(build);
            case CLIENT_CERTIFICATES ->
                    tlsNode(build, "tls.client-ca=ca.pem", "tls.client-certificate=required");
            case PASSWORDS -> build.node(CLOSED, "security.users-file=" + usersFile(setup));
            case HOOK -> build.node(CLOSED, "security.http.login.url=" + hook.url());
        };
    }

    Rival mosquitto(Setup.Kind kind) throws IOException {
        if (kind == Setup.Kind.PLAIN) {
            return harness.rivals().mosquitto();
        }
        createCertificates();
        return harness.rivals()
                .mosquitto(
                        "certfile server.pem",
                        "keyfile server.key",
                        "cafile ca.pem",
                        "require_certificate " + (kind == Setup.Kind.CLIENT_CERTIFICATES));
    }

    /** The logins a second that hashing or the hook allows; NaN where neither is used. */
    static double loginLimit(Setup.Kind kind, Target broker) throws IOException {
        if (kind != Setup.Kind.PASSWORDS) {
            return kind == Setup.Kind.HOOK ? HOOK_CALLS * 1e3 / HOOK_DELAY.toMillis() : Double.NaN;
        }
        double fastest = Double.MAX_VALUE;
        for (int i = 0; i < TIMED_LOGINS; i++) {
            long start = System.nanoTime();
            try (Probe _ = Probe.logIn(broker.address(), "timed-" + i, PASSWORD)) {
                fastest = Math.min(fastest, Wait.secondsSince(start));
            }
        }
        return Runtime.getRuntime().availableProcessors() / fastest;
    }

    @Override
    public void close() {
        hook.close();
    }

    private static Cluster cluster(Build build) throws IOException {
        List<Node> nodes = build.prepareFromFolder().stream().map(Node::withFixedPorts).toList();
        return new Cluster(build.name(), null, nodes).start();
    }

    private Node tlsNode(Build build, String... more) throws IOException {
        createCertificates();
        return build.prepare(build.name(), Commands.of(TLS, List.of(more))).start();
    }

    private void createCertificates() throws IOException {
        if (Files.exists(harness.directory().resolve("ca.pem"))) {
            return;
        }
        String leaf = "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE";
        createCertificate("ca", "");
        createCertificate("server", leaf + " -addext subjectAltName=IP:127.0.0.1");
        createCertificate("device", leaf);
    }

    private void createCertificate(String name, String options) throws IOException {
        String command =
                "openssl req -x509 -newkey rsa:2048 -nodes -days 2"
                        + " -subj /CN=%s -keyout %<s.key -out %<s.pem %s".formatted(name, options);
        harness.spawn("openssl", Commands.words(command)).awaitExit();
    }

    /** All users get one hash, which saves minutes here; the broker verifies each by itself. */
    private Path usersFile(Setup setup) throws IOException {
        Path file = harness.directory().resolve("users");
        Files.deleteIfExists(file);
        Child passwd =
                harness.spawn("passwd", harness.build().launcher().command("passwd", file, "a"));
        passwd.writeLine(PASSWORD);
        passwd.awaitExit();
        String hash = Files.readAllLines(file).getLast().substring("a".length());
        int devices = harness.scaled(setup.devices());
        Stream<String> fleet =
                setup.parts(devices).stream()
                        .flatMap(part ->
                                Stream.concat(
                                        numbered(part, devices),
                                        Stream.of("publisher", "worker", "inspector")
                                                .map(role -> part + "-" + role)));
        return Files.write(
                file,
                Stream.concat(fleet, numbered("timed", TIMED_LOGINS))
                        .map(name -> name + hash)
                        .toList());
    }

    private static Stream<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + "-" + i);
    }
}
