package io.rotamq.tools.bench.fleet;

import io.rotamq.tools.client.Endpoint;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A fleet and how it reaches the broker.
 *
 * @param name the start of every client identifier, and the first level of every topic
 * @param nodes the bystanders start at the first one, whose login all clients use
 * @param sameNode whether a device keeps to one node, instead of picking one for each attempt
 * @param sourceAddresses local addresses to bind in turn; empty lets the system choose
 */
public record FleetSettings(
        String name,
        int devices,
        List<Endpoint> nodes,
        boolean sameNode,
        boolean cleanSessions,
        @Nullable DeviceTls tls,
        List<InetAddress> sourceAddresses,
        Times times) {
    /**
     * The pace of the devices and the patience of the run.
     *
     * @param spread the time within which all devices start
     * @param connectTimeout how long an attempt may take until the device is back
     * @param retryDelay the longest wait before the next attempt; the shortest is a fifth of it
     * @param recovery how long the fleet may take to come back
     * @param verification how long a check may make no progress
     */
    public record Times(
            Duration spread,
            Duration connectTimeout,
            Duration retryDelay,
            Duration keepAlive,
            Duration readingInterval,
            Duration recovery,
            Duration verification) {}

    String clientId(String suffix) {
        return name + "-" + suffix;
    }

    String statusTopic(String clientId) {
        return name + "/status/" + clientId;
    }

    String commandTopic(String clientId, String command) {
        return name + "/cmd/" + clientId + "/" + command;
    }

    String dataTopic(String clientId) {
        return name + "/data/" + clientId;
    }

    String group() {
        return "$share/" + name + "/" + dataTopic("#");
    }
}
