package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * A Mosquitto that never fails, and two bridges of the cluster. One carries messages there and the
 * other brings them back, so clients of the cluster can judge both directions.
 */
record RemoteBroker(Network.Host host) {
    /** What makes a topic cross both bridges, which remove it. */
    static final String OUTBOUND_PREFIX = "outbound/";

    private static final String BRIDGES = "/api/v1/bridges/";

    static RemoteBroker start(Workspace workspace, Network.Host host) throws IOException {
        Path file =
                Files.writeString(
                        workspace.directory().resolve("mosquitto.conf"),
                        """
                        listener 1883 %s
                        allow_anonymous true
                        max_queued_messages 0
                        user root
                        """
                                .formatted(host.address()));
        workspace
                .spawn("mosquitto", Commands.of(host.wrapper(), "mosquitto", "-c", file))
                .awaitOutput("running");
        return new RemoteBroker(host);
    }

    /** The nodes' part. */
    String configuration() {
        return """
        bridges:
          - name: outbound
            addresses: ["mqtt://%1$s:1883"]
            reconnect.max-delay: 2s
            topics: [{pattern: "bridged/#", direction: out, local-prefix: %2$s}]
          - name: inbound
            addresses: ["mqtt://%1$s:1883"]
            reconnect.max-delay: 2s
            topics: [{pattern: "bridged/#", direction: in}]
        """
                .formatted(host.address(), OUTBOUND_PREFIX);
    }

    /** Until then, the remote broker would discard what it gets. */
    void awaitSubscribed(Node node) {
        await(node, "inbound", "connect", bridge -> isIn("connected", bridge));
    }

    /** The remote broker keeps the messages, since a restore cannot have what arrives later. */
    void pauseInbound(Node node) {
        command(node, "pause");
        await(node, "inbound", "pause", bridge -> isIn("paused", bridge));
    }

    void resumeInbound(Node node) {
        command(node, "resume");
        awaitSubscribed(node);
    }

    void awaitOutboundDrained(Node node) {
        await(node, "outbound", "drain", bridge -> bridge.at("/queue/messages").asLong(-1) == 0);
    }

    /** Repeats it while no node runs the bridge. */
    private static void command(Node node, String command) {
        Wait.until(
                "the inbound bridge to accept " + command,
                Wait.LIMIT,
                Duration.ofMillis(250),
                () -> node.request("POST", BRIDGES + "inbound/" + command, "{}").isObject());
    }

    private static void await(Node node, String name, String what, Predicate<JsonNode> condition) {
        Wait.until(
                "the " + name + " bridge to " + what,
                Wait.LIMIT,
                Duration.ofMillis(100),
                () -> condition.test(node.request("GET", BRIDGES + name, null)));
    }

    private static boolean isIn(String state, JsonNode bridge) {
        return bridge.path("state").asString("").equals(state);
    }
}
