package io.rotamq.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One mosquitto.conf, run by Debian's Mosquitto and by RotaMQ after the import. */
@Timeout(120)
class ImportedBridgeIT {
    /** Every form of the line. The last one carries the test's own signals. */
    private static final String TOPICS =
            """
            topic bare/#
            topic out/# out
            topic in/+/x in
            topic both/# both
            topic qos/# BOTH 1
            topic pre/# both 1 L/ R/
            topic local/# both 0 L/ ""
            topic remote/# both 1 "" R/
            topic empty/# both 1 "" ""
            topic one/# both 1 L/
            topic # both 1 L/tree/ R/forest/
            topic + in 1 L/plus/ R/more/
            topic glued both 1 L- R-
            topic "" both 1 L/single R/alone
            topic noted/# both 1 # a comment
            topic wide/# out 1
            topic # out 1 wide/narrow/ R/moved/
            topic $share/pool/group/# in 1
            topic queue/# in 1 L/ $share/pool/
            topic x in 1 L/dollar/ $R/
            topic signal/# both 1
            """;

    private static final List<String> PROBES =
            Stream.of(
                            "bare/a out/a in/a/x in/a/y both/a qos/a pre/a local/a remote/a empty/a one/a tree/a/b forest/a/b plus/a more/a more/a/b glued single alone noted/a wide/a wide/narrow/a group/a queue/a x other"
                                    .split(" "))
                    .flatMap(topic ->
                            Stream.of("", "L/", "R/", "L-", "R-", "$R/")
                                    .map(prefix -> prefix + topic))
                    .toList();

    private static final int NO_RETAINED = 0x20;

    @TempDir Path directory;

    /** What each end saw: topic, QoS, retain flag and the topic that it was published to. */
    private record Seen(Set<String> far, Set<String> near) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "bridge_protocol_version mqttv50;clientid edge 7;notification_topic" + " state/edge"
            })
    void carriesTheSameTopicsAsMosquitto(String options) throws Exception {
        Seen byMosquitto;
        try (RemoteMosquitto far = far("far1");
                RemoteMosquitto near =
                        new RemoteMosquitto(directory.resolve("near"), lines(far, options))) {
            byMosquitto = exchange(near::client, far);
        }

        Seen byRotaMq;
        try (RemoteMosquitto far = far("far2");
                Site near = imported(lines(far, options))) {
            byRotaMq = exchange(near::client, far);
        }

        assertThat(byMosquitto.far()).contains("bare/a 0 false bare/a", "R/alone 1 false L/single");
        assertThat(byMosquitto.near()).contains("L/tree/a/b 1 false R/forest/a/b");
        assertThat(byRotaMq.far()).containsExactlyElementsOf(byMosquitto.far());
        assertThat(byRotaMq.near()).containsExactlyElementsOf(byMosquitto.near());
    }

    /** Admits only the bridge's user, and the test's. */
    private RemoteMosquitto far(String name) throws IOException {
        Path passwords = directory.resolve(name + ".passwd");
        try (Workspace work = new Workspace(directory)) {
            work.run(
                    List.of(
                            "mosquitto_passwd",
                            "-c",
                            "-b",
                            passwords.toString(),
                            "edge",
                            "open #sesame"));
        }
        return new RemoteMosquitto(
                directory.resolve(name), "allow_anonymous false", "password_file " + passwords);
    }

    /**
     * The ACL gives the bridge's local user nothing, and Mosquitto does not apply it to bridges.
     */
    private String lines(RemoteMosquitto far, String options) throws IOException {
        Path acl =
                Files.writeString(
                        directory.resolve("acl"), "topic #\ntopic $R/#\ntopic read $SYS/#\n");
        return """
        acl_file %s
        connection up
        address 127.0.0.1:%d
        remote_username edge
        remote_password open #sesame
        local_username nobody
        %s
        %s\
        """
                .formatted(acl, far.port, options.replace(';', '\n'), TOPICS);
    }

    private Site imported(String lines) throws Exception {
        Path conf =
                Files.writeString(
                        directory.resolve("mosquitto.conf"), "allow_anonymous true\n" + lines);
        Path output = directory.resolve("imported");
        Cli.output("import", "mosquitto", conf.toString(), "--output", output.toString());
        return new Site(output, Files.readString(output.resolve("rotamq.yaml")));
    }

    private static Seen exchange(Supplier<RawClient> near, RemoteMosquitto broker) {
        Supplier<RawClient> far =
                () ->
                        broker.client(
                                ConnectPacket.v5(Fresh.id()).credentials("edge", "open #sesame"));
        // It arrives once the bridge has made its last subscription.
        RawClient waiting = near.get();
        waiting.subscribe("signal/ready", 1);
        far.get().publish(PublishPacket.of("signal/ready", "ready").qos(1, 1).retain());
        waiting.receive();

        return new Seen(
                crossing(near.get(), far.get(), "out"), crossing(far.get(), near.get(), "in"));
    }

    /** The bridge's state at the receiving end, and what arrives there. */
    private static Set<String> crossing(RawClient from, RawClient to, String way) {
        to.subscribe(
                SubscribePacket.id(1).filter("$SYS/broker/connection/#", 0).filter("state/#", 0));
        Received state = to.receive();
        while (!state.text().equals("1")) {
            state = to.receive();
        }
        Set<String> seen = new TreeSet<>(Set.of(state.topic()));

        int options = NO_RETAINED | SubscribePacket.RETAIN_AS_PUBLISHED | 1;
        to.subscribe(SubscribePacket.id(2).filter("#", options).filter("$R/#", options));
        PROBES.forEach(topic -> from.publish(topic, topic, 1));
        from.publish(PublishPacket.of("qos/" + way, "retained").qos(1, 1).retain());
        from.publish("signal/" + way, "end", 1);
        for (Received next = to.receive(); !next.text().equals("end"); next = to.receive()) {
            seen.add("%s %s %s %s".formatted(next.topic(), next.qos(), next.retain(), next.text()));
        }
        to.unsubscribe("#", "$R/#");
        return seen;
    }
}
