package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.streams.StreamWorkers.Reaction;
import io.rotamq.streams.StreamWorkers.Seen;
import io.rotamq.streams.StreamWorkers.Worker;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Streams with publishers, workers and operators on three nodes, of which the first was standalone.
 */
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StreamsInClusterIT {
    private static final String SEGMENTS = "rotamq_cold_segments{stream=\"archive\"}";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SCALE = StreamNodes.FULL ? 10 : 1;

    private static StreamNodes nodes;
    private static int streams;
    private final String name = "s" + streams++;
    private final Map<String, Integer> sequences = new HashMap<>();
    private StreamWorkers workers = new StreamWorkers("", "");

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        nodes = new StreamNodes(directory);
        try (TestBroker broker = nodes.standalone("n0");
                Admin admin = broker.admin()) {
            StreamOperator operator = new StreamOperator(admin.url());
            operator.streams("create archive --topic archive/# --partitions 3 --key topic");
            operator.streams("subscribe archive g");
            archive(broker.port(), 0);
            operator.groups("seek g archive/# latest --yes");
            archive(broker.port(), 15);
            await().atMost(PATIENCE).until(() -> admin.metric(SEGMENTS) == 27);
        }
        Path original = directory.resolve("n0");
        try (var files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("late").resolve(original.relativize(file)));
            }
        }
        nodes.start();
        // So the later tests of its cursor and its cold segments also cover a move.
        nodes.operator(0).streams("update archive --slots 3");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @AfterEach
    void stopWorkers() {
        workers.close();
    }

    @Test
    void exclusiveRefusesAWorkerOnAnotherNodeUntilTheFirstIsGone() {
        declare("exclusive", 3, "");
        Worker first = join("a", 0, 10).holding(each -> each.sequence() >= 5);
        assertThat(workers.join("refused", nodes.port(1), 10).granted).isEqualTo(0x97);
        publish(20, "k");
        workers.await(() -> first.got.size() == 15);

        kill(first, "a");
        Worker second = join("b", 1, 10);
        workers.awaitAcknowledged(20);
        assertThat(second.got).extracting(Seen::sequence).isEqualTo(range(5, 20));
    }

    @Test
    void aStalledSharedWorkerHoldsOnlyItsWindow() {
        declare("shared", 3, "");
        join("a", 0, 50);
        join("b", 1, 50);
        Worker stalled = join("c", 2, 10).holding(_ -> true);
        publish(10 * SCALE, keys(30));
        workers.awaitAcknowledged(300 * SCALE - 10);

        stalled.kill();
        workers.awaitAcknowledged(300 * SCALE);
        assertThat(workers.seen).hasSize(300 * SCALE + 10);
    }

    @Test
    void failoverIgnoresStandbysAndContinuesFromTheLowestUnacknowledged() {
        declare("failover", 1, "");
        Worker active = join("a", 0, 50).holding(each -> each.sequence() >= 450);
        for (int i = 0; i < 10 * SCALE; i++) {
            Worker standby = workers.join("standby", nodes.port(i), 10);
            publish(50 / SCALE, "k");
            standby.kill();
        }
        Worker next = join("b", 1, 50);
        join("c", 2, 50);
        workers.await(() -> active.got.size() >= 500);
        assertThat(active.got).extracting(Seen::sequence).isEqualTo(range(0, 500));

        kill(active, "a");
        join("a", 0, 50);
        publish(10, "k");
        workers.awaitAcknowledged(510);
        assertThat(next.got).extracting(Seen::sequence).isEqualTo(range(450, 510));
    }

    @Test
    void keysStayWithTheirWorkerAndMoveOnlyToAJoiner() {
        declare("key_shared", 4, "");
        Random random = new Random(1);
        range(0, 3)
                .forEach(node -> join("w" + node, node, 50).holding(_ -> random.nextInt(3) == 0));
        publish(2 * SCALE, keys(600));
        workers.awaitAcknowledged(1_200 * SCALE);
        Map<String, String> owners = new HashMap<>();
        workers.seen.forEach(each -> owners.put(each.key(), each.worker()));

        Worker joiner = join("joiner", 0, 50);
        publish(1, keys(600));
        workers.awaitAcknowledged(1_200 * SCALE + 600);
        assertThat(joiner.got).hasSizeBetween(120, 180);
        assertThat(workers.seen)
                .hasSize(1_200 * SCALE + 600)
                .allMatch(each ->
                        each.worker().equals("joiner")
                                || each.worker().equals(owners.get(each.key())));
    }

    @Test
    void heldKeysWaitForTheirWorkerAndMoveWhenItDies() {
        declare("key_shared", 3, "");
        Worker holder = join("a", 0, 100).holding(each -> each.key().startsWith("k"));
        publish(6, keys(60));
        workers.await(() -> holder.held.size() == 60);
        Worker joiner = join("b", 1, 100);
        join("c", 2, 100);
        publish(1, range(0, 30).stream().map(each -> "free" + each).toArray(String[]::new));
        workers.awaitAcknowledged(30);
        assertThat(joiner.got).isNotEmpty().allMatch(each -> each.key().startsWith("free"));

        holder.kill();
        workers.awaitAcknowledged(390);
        assertThat(workers.seen)
                .filteredOn(each -> each.number("attempt") == 2)
                .hasSize(60)
                .allMatch(each -> each.sequence() == 0);
    }

    @Test
    void keyFiltersOfAllNodesDecideWhatIsSkippedOrHeld() {
        declare("key_shared", 3, "");
        nodes.operator(2).groups("set g " + name + "/# --unmatched-keys skip");
        Worker payments = join("a", 0, 10, "payment");
        Worker shipping = join("b", 1, 10, "ship*");
        Worker regions = join("c", 2, 10, "eu-west-?");
        publish(1, "payment", "payments", "shipping", "ship", "eu-west-1", "eu-west-10", "other");
        workers.await(() -> subscription(0).path("lag").asInt() == 0);
        assertThat(payments.got).extracting(Seen::key).containsExactly("payment");
        assertThat(shipping.got).extracting(Seen::key).containsOnly("shipping", "ship");
        assertThat(regions.got).extracting(Seen::key).containsExactly("eu-west-1");
        assertThat(subscription(1).at("/counts/skipped").asInt()).isEqualTo(3);

        nodes.operator(2).groups("set g " + name + "/# --unmatched-keys hold");
        kill(shipping, "b");
        publish(20, "shipping");
        join("b", 2, 10, "shipp*");
        workers.awaitAcknowledged(24);
    }

    @Test
    void deadLettersAreReadAndRedrivenAtAnyNode() {
        declare(
                "key_shared",
                3,
                " --on-reject redeliver --max-attempts 3 --dead-letter-topic dead/" + name);
        Worker worker = join("a", 2, 10);
        worker.reaction = each -> each.sequence() == 1 ? Reaction.REJECT : Reaction.ACK;
        publish(3, "k");
        workers.awaitAcknowledged(2);
        assertThat(worker.got).extracting(Seen::sequence).containsExactly(0, 1, 1, 1, 2);

        worker.reaction = _ -> Reaction.ACK;
        for (int node : range(0, 3)) {
            assertThat(nodes.operator(node).streams("read " + name + "-dead"))
                    .contains("k:1")
                    .hasLineCount(1);
            nodes.operator(node).groups("dead-letters g " + name + "/# --redrive all");
        }
        workers.awaitAcknowledged(3);
        assertThat(status(0).path("messages").asInt()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupBecomesDurableUnderTraffic(boolean streamExists) {
        new ConversionUnderTraffic(nodes.operator(1), nodes::port, name).run(streamExists);
    }

    @Test
    void messagesAreFoundAndDeadLettersDecidedAtAnyNode() throws Exception {
        declare("shared", 3, " --on-reject dead_letter --dead-letter-topic dead/" + name);
        join("a", 2, 10).reaction = _ -> Reaction.REJECT;
        publish(2, keys(6));
        workers.await(() -> subscription(0).path("dead-letters").asInt() == 12);

        for (int node : range(0, 3)) {
            StreamOperator operator = nodes.operator(node);
            String letters = "dead-letters g " + name + "/#";
            String id =
                    operator.attemptOnGroups(letters + " --json")
                            .json()
                            .at("/items/0/id")
                            .asString();
            operator.groups(letters + " --discard " + id);

            assertThat(subscription((node + 1) % 3).path("dead-letters").asInt())
                    .isEqualTo(11 - node);
            assertThat(operator.streams("find " + name + " --from 1h")).contains("Found 12 in 12");
            assertThat(operator.streams("find " + name + " --key k4"))
                    .contains("k4:0", "k4:1", "Found 2");
        }
    }

    @Test
    void aTimedOutDeliveryMovesToAnotherNodeAndItsLateAnswerIsIgnored() {
        declare("shared", 3, " --ack-timeout 2s");
        Worker late = join("a", 0, 1).holding(_ -> true);
        publish(1, "k");
        workers.await(() -> late.held.size() == 1);
        Worker other = join("b", 1, 1);
        workers.awaitAcknowledged(1);
        late.holding(_ -> false);
        workers.await(() -> subscription(2).at("/counts/late-acks").asInt() > 0);
        assertThat(other.got.getFirst().number("attempt")).isEqualTo(2);
    }

    @Test
    void seeksPurgesReplaysAndDeletesAtAnyNode() {
        declare("shared", 3, "");
        publish(1, keys(30));
        join("a", 0, 10);
        workers.await(() -> subscription(0).path("lag").asInt() == 0);
        assertThat(nodes.sum("rotamq_stream_messages{stream=\"" + name + "\"}")).isEqualTo(30);
        assertThat(nodes.operator(0).streams("show " + name)).contains("LEADER", "n0", "n1", "n2");
        assertThat(nodes.operator(1).attemptOnGroups("seek g " + name + "/# 99").text())
                .contains("out of range");

        nodes.operator(2).groups("seek g " + name + "/# earliest");
        workers.await(() -> workers.seen.size() == 60);
        workers.await(() -> subscription(0).path("lag").asInt() == 0);
        assertThat(nodes.operator(0).streams("purge --yes " + name + " --key k7"))
                .contains("Purged 1 message of");
        assertThat(
                        StreamOperator.rotamq(
                                        "groups",
                                        "replay",
                                        "$share/g/" + name + "/#",
                                        "--since=1h",
                                        "--admin",
                                        nodes.operator(1).url())
                                .text())
                .contains("Replaying 29 finished jobs");
        workers.await(() -> workers.seen.size() == 89);
        nodes.operator(1).streams("delete " + name + " --discard");
        assertThat(nodes.operator(0).attempt("show " + name).text()).contains("there is no stream");
    }

    @Test
    void aStreamIsGatheredAndSpreadUnderTrafficWithoutALossOrARepeat() {
        declare("key_shared", 6, "");
        range(0, 3).forEach(node -> join("w" + node, node, 20));
        int rounds = 0;
        for (int slots : List.of(1, 2)) {
            CompletableFuture<String> update =
                    CompletableFuture.supplyAsync(
                            () ->
                                    nodes.operator(slots)
                                            .streams("update " + name + " --slots " + slots),
                            Thread::startVirtualThread);
            do {
                publish(1, keys(12));
                workers.awaitAcknowledged(12 * ++rounds);
            } while (!update.isDone());

            assertThat(update.join()).contains("Moving to " + slots + " slot", "SLOT");
            assertThat(
                            status(slots)
                                    .path("offsets")
                                    .valueStream()
                                    .map(each -> each.path("slot").asInt())
                                    .distinct())
                    .hasSize(slots);
        }

        assertThat(status(0).path("messages").asInt()).isEqualTo(12 * rounds);
        assertThat(workers.seen).allMatch(each -> each.number("attempt") == 1);
        assertThat(nodes.operator(0).attempt("update " + name + " --slots 4").text())
                .contains("more than the cluster's 3; raise cluster.replication.slots");
        assertThat(nodes.operator(0).attempt("update " + name + " --slots 7").text())
                .contains("slots", "more than the number of partitions");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void partitionsAndTheColdTierOutliveANode() {
        declare("failover", 8, "");
        Worker first = join("a", 2, 20);
        join("b", 0, 20);
        join("c", 1, 20);
        awaitSpread(3L, 3L, 2L);
        kill(first, "a");
        awaitSpread(4L, 4L);
        join("d", 0, 20);
        publish(5, keys(60));
        archive(nodes.port(1), 30);
        await().atMost(PATIENCE).until(() -> nodes.sum(SEGMENTS) == 42);

        nodes.loseLast();
        publish(5, keys(60));
        workers.awaitAcknowledged(600);
        awaitSpread(3L, 3L, 2L);
        archive(nodes.port(1), 45);
        await().atMost(PATIENCE).until(() -> nodes.sum(SEGMENTS) == 57);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void theStandaloneStreamKeptItsMessagesAndItsCursor() throws Exception {
        // The command would add a warning while the killed node still has its lease.
        int stored = nodes.operator(1).http("GET", "/archive", "").json().path("messages").asInt();
        workers = new StreamWorkers("$share/g/archive/#", "shared");
        workers.join("a", nodes.port(1), 10);
        workers.awaitAcknowledged(stored - 15);
        assertThat(workers.seen)
                .extracting(Seen::sequence)
                .contains(15, 29)
                .hasSameElementsAs(range(15, stored));

        nodes.operator(0).groups("seek g archive/# earliest");
        workers.awaitAcknowledged(stored);
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void aNodeWithoutStorageCannotJoin() {
        assertThatThrownBy(() -> TestBroker.start(nodes.cluster("bare", 1)).close())
                .hasStackTraceContaining("every node of a cluster needs a store");
    }

    @Test
    @Order(Order.DEFAULT + 4)
    void anOlderCopyOfTheStandaloneStoreIsRefusedAndKeepsItsMessages() {
        assertThatThrownBy(() -> nodes.member("late").close())
                .hasStackTraceContaining("holds the standalone streams [archive]");
        try (TestBroker broker = nodes.standalone("late")) {
            assertThat(StreamOperator.of(broker.admin()).streams("read archive")).hasLineCount(30);
        }
    }

    private void declare(String type, int partitions, String options) {
        nodes.operator(0)
                .streams(
                        "create %s --topic %s/# --key topic-level:2 --partitions %d --slots %d"
                                .formatted(name, name, partitions, Math.min(partitions, 3)));
        nodes.operator(1).streams("subscribe " + name + " g --type " + type + options);
        workers = new StreamWorkers("$share/g/" + name + "/#", type);
    }

    /** A status request follows the worker's announcement to every node. */
    private Worker join(String id, int node, int window, String... keyFilters) {
        Worker worker = workers.join(id, nodes.port(node), window, keyFilters);
        assertThat(worker.granted).isOne();
        assertThat(workers(node)).contains(id);
        return worker;
    }

    private void kill(Worker worker, String id) {
        worker.kill();
        await().atMost(PATIENCE).until(() -> !workers(0).contains(id));
    }

    private List<String> workers(int node) {
        return subscription(node).path("consumers").valueStream().map(JsonNode::asString).toList();
    }

    private void awaitSpread(Long... partitions) {
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(
                                        subscription(0)
                                                .path("cursors")
                                                .valueStream()
                                                .collect(
                                                        Collectors.groupingBy(
                                                                each ->
                                                                        each.path(
                                                                                "active-consumer"),
                                                                Collectors.counting()))
                                                .values())
                                .containsExactlyInAnyOrder(partitions));
    }

    private JsonNode status(int node) {
        try {
            return nodes.operator(node).http("GET", "/" + name, "").json();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private JsonNode subscription(int node) {
        return status(node).at("/subscriptions/0");
    }

    /** Publishes {@code key:n} for each key so many times, at a node that depends on the key. */
    private void publish(int rounds, String... keys) {
        Map<Integer, List<PublishPacket>> byPort = new HashMap<>();
        for (int i = 0; i < rounds * keys.length; i++) {
            String key = keys[i % keys.length];
            byPort.computeIfAbsent(nodes.port(i % keys.length), _ -> new ArrayList<>())
                    .add(
                            PublishPacket.of(
                                    name + "/" + key,
                                    key + ":" + (sequences.merge(key, 1, Integer::sum) - 1)));
        }
        byPort.forEach(StreamsInClusterIT::send);
    }

    /** Publishes 15 messages that fill a segment each. */
    private static void archive(int port, int from) {
        send(
                port,
                range(from, from + 15).stream()
                        .map(each ->
                                PublishPacket.of("archive/" + each, "x".repeat(1_024) + ":" + each))
                        .toList());
    }

    private static void send(int port, List<PublishPacket> packets) {
        try (RawClient client = RawClient.connect(port)) {
            client.connect(ConnectPacket.v4(Fresh.id()));
            client.send(
                    IntStream.range(0, packets.size())
                            .mapToObj(i -> packets.get(i).qos(1, i + 1))
                            .toArray(Outgoing[]::new));
            packets.forEach(_ -> assertThat(client.read(PATIENCE).type()).isEqualTo(Type.PUBACK));
        }
    }

    private static String[] keys(int count) {
        return range(0, count).stream().map(each -> "k" + each).toArray(String[]::new);
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
