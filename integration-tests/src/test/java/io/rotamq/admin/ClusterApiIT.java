package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiException;
import io.rotamq.api.Nodes;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Answers and changes cover all nodes, and name those that did not reply. */
@Timeout(120)
class ClusterApiIT {
    private static final String GROUP = "?share=g&filter=t";

    static ApiBroker node(EtcdProcess etcd, Path directory, String name, String... more) {
        return new ApiBroker(
                Stream.concat(
                                Stream.of(
                                        "storage.enabled=true",
                                        "node.data=" + directory.resolve(name),
                                        "cluster.enabled=true",
                                        "cluster.replicas=1",
                                        "cluster.etcd.lease-ttl=20s", // outlasts a busy machine
                                        "cluster.agreement-wait=10s",
                                        "cluster.node=" + name,
                                        "cluster.link.port=0",
                                        "cluster.etcd.endpoints=" + etcd.endpoint()),
                                Stream.of(more))
                        .toArray(String[]::new));
    }

    @Test
    void oneNodeOperatesOnAnother(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = node(etcd, directory, "a");
                ApiBroker b = node(etcd, directory, "b", "admin.enabled=false")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            RawClient worker = b.worker("c1", "$share/g/t");
            RawClient near = a.client("c2");
            RawClient far = b.client("c3");
            b.client("c4");
            ApiBroker.eventually(() ->
                    assertThat(a.all("/clients?limit=1", "node"))
                            .containsExactly("b", "a", "b", "b"));
            a.awaitValue("/overview", "/sessions", 4);
            a.awaitValue("/client?id=c1", "/subscriptions/0/filter", "$share/g/t");
            a.awaitValue("/groups", "/items/0/connected", 1);
            far.publish(PublishPacket.of("t", "x").retain().qos(1, 1));
            worker.delivery();
            far.publish("t", "x", 1);
            a.awaitValue("/group" + GROUP, "/members/0/delivered", 1);
            a.awaitValue("/group" + GROUP, "/members/0/window-used", 1);
            a.call("POST", "/client/disconnect?id=c1", "");
            worker.expectDisconnect(0x98);
            a.awaitValue("/groups", "/items/0/connected", 0);
            near.publish("t", "x", 1);
            a.awaitValue("/groups?sort=backlog", "/items/0/waiting/messages", 3);
            assertThat(a.call("DELETE", "/group/backlog" + GROUP, "").path("purged").asInt())
                    .isEqualTo(3);
            a.awaitValue("/overview", "/dropped/purged", 3);
            assertThat(a.call("DELETE", "/client?id=c1", "").path("node").asString())
                    .isEqualTo("b");
            a.call("DELETE", "/retained/message?topic=t", "");
            ApiBroker.eventually(() ->
                    assertThat(b.broker.node().admin().retained(TopicName.of("t"))).isEmpty());
            a.call("PATCH", "/sharing", "{'enabled':false}");
            ApiBroker.eventually(() ->
                    assertThat(
                                    far.trySubscribe(SubscribePacket.id(1).filter("$share/x/y", 0))
                                            .code())
                            .isEqualTo(0x9E));
            assertThat(
                            a.get("/doctor")
                                    .path("findings")
                                    .valueStream()
                                    .map(each ->
                                            each.path("level").asString()
                                                    + " "
                                                    + each.path("check").asString()
                                                    + " "
                                                    + each.path("node").asString("")))
                    .contains(
                            "ok ports a",
                            "ok ports b",
                            "ok files b",
                            "ok versions ",
                            "ok clocks ",
                            "warning replicas ");
            namesAStalledNode(a, b);
        }
    }

    @Test
    void oneNodeShowsTheJobsOfAnotherAndPausesTheGroupThere(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = node(etcd, directory, "a");
                ApiBroker b = node(etcd, directory, "b")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            RawClient worker = b.worker("w", "$share/g/t");
            RawClient publisher = b.client("publisher");
            a.awaitValue("/groups", "/items/0/connected", 1);
            publisher.publish("t", "x", 1);
            Received job = worker.delivery();

            a.awaitValue("/group?share=g", "/members/0/in-flight", 1);
            ApiBroker.eventually(() -> a.call("POST", "/group/pause?share=g", ""));
            b.awaitValue("/group?share=g", "/paused", true);
            worker.acknowledge(job);
            publisher.publish("t", "y", 1);
            a.awaitValue(
                    "/groups?problems=true",
                    "/items/0/problems/0/text",
                    "The group is paused; 1 message waits");
            a.call("POST", "/group/resume?share=g", "");

            assertThat(worker.delivery().text()).isEqualTo("y");
            ApiBroker.eventually(() ->
                    assertThat(a.get("/group?share=g").at("/scale/job-seconds").isNumber())
                            .isTrue());
        }
    }

    @Test
    @Tag("full")
    void everyNodeShowsTheWholeOfADurableGroup(@TempDir Path directory) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                ApiBroker a = node(etcd, directory, "a");
                ApiBroker b = node(etcd, directory, "b")) {
            a.awaitValue("/cluster", "/nodes/1/node", "b");
            RawClient worker = b.worker("w", "$share/g/t/+");
            a.awaitValue("/groups", "/items/0/connected", 1);
            a.call(
                    "POST",
                    "/group/make-durable?share=g",
                    "{'partitions':4,'key':'topic','type':'key_shared'}");
            b.awaitValue("/group?share=g", "/durable", true);
            a.awaitValue("/group?share=g", "/cursors/3/partition", 3);
            RawClient publisher = a.client("publisher");
            IntStream.range(0, 20).forEach(i -> publisher.publish("t/" + i % 5, "x", 1));
            worker.delivery();

            for (ApiBroker node : List.of(a, b)) {
                node.awaitValue("/groups", "/items/0/waiting/messages", 20);
                node.awaitValue("/group?share=g", "/scale/useful-workers", 5);
                node.awaitValue("/group?share=g", "/members/0/in-flight", 1);
                node.awaitValue("/group?share=g", "/jobs/0/client-id", "w");
            }
            assertThat(
                            Stream.of(a, b)
                                    .flatMap(
                                            node -> node.send("GET", "/metrics", "").body().lines())
                                    .filter(line ->
                                            line.startsWith("rotamq_share_group_backlog_messages{"))
                                    .mapToDouble(line ->
                                            Double.parseDouble(
                                                    line.substring(line.lastIndexOf(' '))))
                                    .sum())
                    .isEqualTo(20);
        }
    }

    private static void namesAStalledNode(ApiBroker a, ApiBroker b) {
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        IntStream.range(0, 2).forEach(shard -> b.broker.node().shard(shard).execute(resume::join));
        try {
            var lookup =
                    CompletableFuture.supplyAsync(
                            () -> a.status("GET", "/client?id=c3"), Thread::startVirtualThread);
            Cli listed = Cli.run("clients", "list", "--admin", a.url());
            assertThat(listed.out()).contains("c2", "1 of 1");
            assertThat(listed.err()).contains("node b did not reply");
            assertThat(lookup.join()).isEqualTo(503);
        } finally {
            resume.complete(true);
        }
    }

    @Test
    void aPeerWithoutALinkOrWithoutTheQueryIsNamedWithoutWaiting() throws ApiException {
        AtomicReference<Nodes> asking = new AtomicReference<>();
        Nodes older =
                new Nodes(
                        "older",
                        List::of,
                        (_, bytes) -> {
                            Objects.requireNonNull(asking.get()).received("older", bytes);
                            return true;
                        });
        Nodes local =
                new Nodes(
                        "a",
                        () -> List.of("older", "down"),
                        (peer, bytes) -> {
                            if (peer.equals("older")) {
                                older.received("a", bytes);
                            }
                            return peer.equals("older");
                        });
        asking.set(local);
        Answers<String> answers =
                local.register("echo", String.class, String.class, text -> text)
                        .askAll("x", Duration.ofHours(1));
        assertThat(answers.byNode()).containsOnlyKeys("a");
        assertThat(answers.unreachable()).containsExactly("down", "older");
    }
}
