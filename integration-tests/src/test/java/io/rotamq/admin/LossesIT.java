package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Dropped messages that were acknowledged are named, with their cause and fix, until dismissed. */
@Timeout(120)
class LossesIT {
    private static final String GROUP = "$share/pool/jobs";

    /** The only subscriber has a clean session, and leaves without acknowledging anything. */
    private static void lose(ApiBroker api, String client, String filter, int messages) {
        RawClient subscriber = subscribeAndPublish(api, client, filter, messages);
        subscriber.close();
    }

    private static RawClient subscribeAndPublish(
            ApiBroker api, String client, String filter, int messages) {
        RawClient subscriber =
                api.client(ConnectPacket.v5(client).with(Property.RECEIVE_MAXIMUM, 1));
        subscriber.subscribe(filter, 1);
        RawClient publisher = api.client("publisher");
        for (int i = 0; i < messages; i++) {
            publisher.publish(filter.equals(GROUP) ? "jobs" : filter, "job", 1);
        }
        // A PUBACK does not wait for the subscriber's shard.
        Node node = api.broker.node();
        for (int i = 0; i < node.shards(); i++) {
            CompletableFuture.runAsync(() -> {}, node.shard(i)::execute).join();
        }
        return subscriber;
    }

    private static String status(ApiBroker api) {
        return Cli.run("status", "--admin", api.url()).out();
    }

    private static String metrics(ApiBroker api) {
        return api.send("GET", "/metrics", "").body();
    }

    @Test
    void theJobsOfAGroupThatEndedAreNamedEverywhereUntilDismissed() {
        try (ApiBroker api = new ApiBroker()) {
            lose(api, "worker", GROUP, 93);
            api.awaitValue("/overview", "/losses/0/messages", 93);
            api.awaitValue("/groups", "/total", 0);
            assertThat(api.get("/groups").path("items")).isEmpty();
            assertThat(status(api))
                    .contains("LOST: 93 acknowledged messages of group " + GROUP + " (group_ended)")
                    .contains(
                            "Cause: The group ended", "Fix: Create it with `rotamq groups create`");
            assertThat(metrics(api).lines().filter(line -> line.contains(GROUP)))
                    .singleElement()
                    .asString()
                    .startsWith("rotamq_recently_lost_messages{")
                    .contains("group_ended", "The group ended", "rotamq groups create", "} 93");

            assertThat(api.call("DELETE", "/losses?until=1", "").path("dismissed")).isEmpty();
            assertThat(api.status("DELETE", "/losses?until=now")).isEqualTo(400);
            assertThat(Cli.run("status", "--dismiss-losses", "--admin", api.url()).out())
                    .contains("LOST: 93", "dismissed: 93");
            assertThat(status(api)).doesNotContain("LOST").containsPattern("group_ended +93");
            assertThat(metrics(api)).doesNotContain(GROUP);

            lose(api, "worker", GROUP, 2);
            api.awaitValue("/overview", "/losses/0/messages", 2);
        }
    }

    @Test
    void theLargestClientsAreNamedAsTextAndTheRestSummed() {
        try (ApiBroker api = new ApiBroker("mqtt.control-characters=allow")) {
            lose(api, "\033[2J", "first", 3);
            for (int i = 0; i < 8; i++) {
                lose(api, "device-" + i, "to/" + i, 1);
            }
            api.awaitValue("/overview", "/losses/5/messages", 4);
            assertThat(status(api))
                    .contains(
                            "u001b[2J (session_ended)", "4 acknowledged messages of other clients")
                    .doesNotContain("\033");
            assertThat(metrics(api)).doesNotContain("device-");
        }
    }

    @Test
    void qos0AndAPurgeAreNoLoss() {
        try (ApiBroker api = new ApiBroker("retained.max-messages=0", "sys.interval=0s")) {
            api.client("sensor").send(PublishPacket.of("state", "x").retain());
            api.awaitValue("/overview", "/dropped/retained_full", 1);
            subscribeAndPublish(api, "worker", GROUP, 3).delivery();
            api.call("DELETE", "/group/backlog?share=pool&filter=jobs", "");
            api.awaitValue("/overview", "/dropped/purged", 2);
            assertThat(api.get("/overview").path("losses")).isEmpty();
        }
    }

    @Test
    void aBacklogDroppedAtRecoveryIsALoss(@TempDir Path data) {
        String[] settings = {"storage.enabled=true", "node.data=" + data};
        try (ApiBroker api = new ApiBroker(settings)) {
            RawClient worker =
                    api.client(
                            ConnectPacket.v5("worker")
                                    .lasting(6)
                                    .with(Property.RECEIVE_MAXIMUM, 1));
            worker.subscribe(GROUP, 1);
            RawClient publisher = api.client("publisher");
            for (int i = 0; i < 5; i++) {
                publisher.publish("jobs", "job", 1);
            }
        }
        Instant sessionExpired = Instant.now().plusSeconds(6);
        ApiBroker.eventually(() -> assertThat(Instant.now()).isAfter(sessionExpired));
        try (ApiBroker api = new ApiBroker(settings)) {
            api.awaitValue("/overview", "/losses/0/messages", 5);
            assertThat(api.get("/overview").at("/losses/0/name").asString()).isEqualTo(GROUP);
        }
    }

    @Test
    void anyNodeShowsAndDismissesTheLossesOfAnother(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = ClusterApiIT.node(etcd, directory, "a");
                ApiBroker b = ClusterApiIT.node(etcd, directory, "b")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            lose(b, "backend", "orders", 4);
            a.awaitValue("/overview", "/losses/0/messages", 4);
            assertThat(a.call("DELETE", "/losses", "").at("/dismissed/0/name").asString())
                    .isEqualTo("backend");
            assertThat(b.get("/overview").path("losses")).isEmpty();
        }
    }
}
