package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.GroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions on several nodes: one owner, and all of a session goes to where its client is. */
class ClusterSessionTest {
    private final ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.settle();
        return client;
    }

    private ClusterClient publisher(String node) {
        ClusterClient publisher = new ClusterClient(world.box(node).node, 1, "publisher");
        publisher.connect(100, 0);
        world.settle();
        return publisher;
    }

    @Test
    void aClientFindsAllThatItIsOwedWhereverItConnects() {
        ClusterClient a = client("n1", "a").subscribe("t", 1);
        world.settle();
        a.drop();
        ClusterClient publisher = publisher("n3");
        for (int i = 1; i <= 5; i++) {
            publisher.publish("t", 1, String.valueOf(i));
        }
        world.settle();
        ClusterClient again = client("n2", "a");
        assertThat(again.news()).containsExactly("1", "2", "3", "4", "5");
        publisher.publish("t", 1, "6");
        world.settle();
        assertThat(again.news()).containsExactly("6");
        world.pass(20_000);
        assertThat(world.box("n1").node.sessions()).isZero();
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aConnectionIsClosedWhenItsClientConnectsElsewhere() {
        ClusterClient a = client("n1", "a").subscribe("t", 1);
        world.settle();
        ClusterClient again = client("n2", "a");
        assertThat(a.isClosed()).isTrue();
        assertThat(again.isClosed()).isFalse();
        publisher("n3").publish("t", 1, "1");
        world.pass(100);
        assertThat(again.news()).containsExactly("1");
    }

    @Test
    void aSessionThatReplacesACleanOneIsRecordedBeforeItsClientIsAccepted() {
        new ClusterClient(world.box("n1").node, 0, "a").connect(100, 0);
        world.settle();
        world.box("n1").registry.pause();

        ClusterClient stored = client("n1", "a");
        assertThat(stored.connack).isNull();
        world.box("n1").registry.unpause();
        world.settle();

        assertThat(stored.connack).isNotNull();
        assertThat(client("n2", "a").connack.sessionPresent()).isTrue();
    }

    @Test
    void oneOfManyRacingConnectionsIsLeft() {
        List<ClusterClient> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            for (String node : List.of("n1", "n2", "n3")) {
                all.add(world.box(node).client(i % 2, "a"));
                world.work(3);
            }
        }
        world.settle();
        world.pass(15_000);
        assertThat(all.stream().filter(each -> !each.isClosed())).hasSize(1);
        assertThat(world.boxes().stream().mapToInt(box -> box.node.sessions()).sum()).isOne();
    }

    @Tag("C120")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void nothingIsLostOrDoubledWhileAClientHops(long seed) {
        hop(seed, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void orderHoldsWhileAClientHopsAfterEachForwardingHasEnded(long seed) {
        assertThat(hop(seed, 400).stream().map(Integer::valueOf).toList()).isSorted();
    }

    /** Checks that each message arrives once, and returns them as they arrived. */
    private static List<String> hop(long seed, long shortestStay) {
        Random random = new Random(seed);
        ClusterWorld busy =
                new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
        ClusterClient at = busy.box("n1").client(0, "a").subscribe("t", 2);
        busy.settle();
        ClusterClient publisher = new ClusterClient(busy.box("n3").node, 1, "publisher");
        publisher.connect(100, 0);
        busy.settle();
        List<ClusterClient> connections = new ArrayList<>(List.of(at));
        int published = 0;
        for (int hop = 0; hop < 6; hop++) {
            for (int i = random.nextInt(6); i >= 0; i--) {
                publisher.publish("t", 1 + random.nextInt(2), String.valueOf(++published));
                busy.work(random.nextInt(12));
            }
            connections.add(busy.box(hop % 2 == 0 ? "n2" : "n1").client(0, "a"));
            for (int i = random.nextInt(12); i >= 0; i--) {
                publisher.publish("t", 1 + random.nextInt(2), String.valueOf(++published));
                busy.work(random.nextInt(40));
            }
            busy.pass(shortestStay + random.nextInt(4) * 400L);
        }
        busy.pass(15_000);
        List<String> received = connections.stream().flatMap(each -> each.news().stream()).toList();
        assertThat(received).filteredOn(payload -> !payload.endsWith("!")).doesNotHaveDuplicates();
        // One whose first sending still waited for its commit arrives only as a repeat.
        received = received.stream().map(payload -> payload.replace("!", "")).distinct().toList();
        List<String> all = new ArrayList<>();
        for (int i = 1; i <= published; i++) {
            all.add(String.valueOf(i));
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(all);
        assertThat(busy.dropped()).isZero();
        return received;
    }

    @Test
    void aSessionThatIsLargerThanWhatMayWaitForANodeComesWhole() {
        ClusterClient a = client("n1", "a").subscribe("t", 1);
        world.settle();
        a.drop();
        ClusterClient publisher = publisher("n1");
        String filler = "x".repeat(20_000);
        for (int i = 1; i <= 100; i++) {
            publisher.publish("t", 1, i + filler);
            world.settle();
        }
        world.links.bound(2);
        ClusterClient again = world.box("n2").client(0, "a");
        world.settle();
        world.pass(5_000);
        assertThat(again.news()).hasSize(100).allMatch(text -> text.endsWith(filler));
        assertThat(world.dropped()).isZero();
        world.pass(20_000);
        assertThat(world.box("n1").node.sessions()).as("the publisher").isOne();
    }

    @Test
    void aNodeThatGoesDownHandsItsSessionsOver() {
        ClusterClient a = client("n1", "a").subscribe("t", 1);
        ClusterClient worker = client("n1", "m").subscribe("$share/g/t", 1);
        world.settle();
        a.drop();
        worker.drop();
        ClusterClient publisher = publisher("n3");
        publisher.publish("t", 1, "1");
        world.settle();
        for (int i = 0; i < 2; i++) {
            world.box("n1").shard(i).handOver();
        }
        world.settle();
        world.pass(2_000);
        assertThat(world.box("n1").node.sessions()).isZero();
        publisher.publish("t", 1, "2");
        world.settle();
        world.stop("n1");
        world.pass(5_000);
        publisher.publish("t", 1, "3");
        world.settle();
        assertThat(client("n2", "a").news()).containsExactly("1", "2", "3");
        assertThat(client("n3", "m").news()).containsExactly("1", "2", "3");
        assertThat(world.dropped()).isZero();
    }

    /** What is sent again meanwhile is the same, and is not refused for being there already. */
    @Test
    void aSessionIsHandedOverOnceThoughTheRegistryTakesItsTime() {
        ClusterClient a = client("n1", "a").subscribe("$share/g/t", 1).stuck();
        world.settle();
        publisher("n3").publish("t", 1, "1");
        world.settle();
        a.drop();
        world.settle();
        world.registries.halt();
        world.links.sent(Frame.class);
        for (int i = 0; i < 2; i++) {
            world.box("n1").shard(i).handOver();
        }
        world.pass(1_500);
        world.registries.resume();
        world.pass(5_000);
        assertThat(world.links.sent(Frame.Moved.class))
                .extracting(Frame.Moved::verdict)
                .containsExactly(Frame.Verdict.ACCEPTED);
        world.stop("n1");
        // The job has returned to its group, whose backlog did not wait for the registry.
        assertThat(client("n2", "a").news()).containsExactly("1");
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aSessionStaysWithANodeThatIsGoneBeforeTheRegistryAnswers() {
        ClusterClient a = client("n1", "a").subscribe("t", 1);
        world.settle();
        a.drop();
        publisher("n3").publish("t", 1, "1");
        world.settle();
        world.registries.halt();
        for (int i = 0; i < 2; i++) {
            world.box("n1").shard(i).handOver();
        }
        world.pass(4_000);
        ClusterWorld.Box killed = world.box("n1");
        world.kill("n1");
        world.pass(2_000);
        world.registries.resume();
        world.restart("n1", killed);
        world.pass(5_000);
        assertThat(client("n2", "a").news()).containsExactly("1");
    }

    static LongStream seeds() {
        return LongStream.range(0, 200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aClientThatConnectsWhileItsSessionIsHandedOverFindsIt(long seed) {
        Random random = new Random(seed);
        ClusterWorld busy =
                new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
        ClusterClient a = busy.box("n1").client(0, "a").subscribe("t", 1);
        busy.settle();
        a.drop();
        ClusterClient publisher = new ClusterClient(busy.box("n3").node, 1, "publisher");
        publisher.connect(100, 0);
        busy.settle();
        publisher.publish("t", 1, "1");
        busy.settle();
        String node = random.nextBoolean() ? "n2" : "n3";
        ClusterClient again = null;
        if (random.nextBoolean()) {
            again = busy.box(node).client(0, "a");
            busy.work(random.nextInt(40));
        }
        for (int i = 0; i < 2; i++) {
            busy.box("n1").shard(i).handOver();
        }
        busy.work(random.nextInt(40));
        if (again == null) {
            again = busy.box(node).client(0, "a");
        }
        busy.work(random.nextInt(40));
        publisher.publish("t", 1, "2");
        busy.pass(20_000);
        publisher.publish("t", 1, "3");
        busy.settle();
        assertThat(again.isClosed()).isFalse();
        assertThat(again.news()).containsExactlyInAnyOrder("1", "2", "3");
        assertThat(busy.dropped()).isZero();
    }
}
