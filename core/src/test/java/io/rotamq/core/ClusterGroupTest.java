package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups whose workers are on several nodes. */
class ClusterGroupTest {
    private static final String GROUP = "$share/g/t";

    private final ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");
    private int sent;

    private ClusterClient worker(String node, int shard, String id) {
        ClusterClient worker = world.box(node).client(shard, id).subscribe(GROUP, 1);
        world.settle();
        assertThat(worker.answers()).containsExactly("SUBACK 1");
        return worker;
    }

    private ClusterClient publisher(String node) {
        ClusterClient publisher = world.box(node).client(1, "publisher-" + node);
        world.settle();
        return publisher;
    }

    private void publish(ClusterClient publisher, int count) {
        for (int i = 0; i < count; i++) {
            publisher.publish("t", 1, String.valueOf(sent++));
            world.settle();
        }
    }

    /** Who got the messages from that number on, in their order. */
    private static String turns(int from, int to, ClusterClient... workers) {
        StringBuilder turns = new StringBuilder();
        for (int i = from; i < to; i++) {
            for (int m = 0; m < workers.length; m++) {
                if (workers[m].received.contains(String.valueOf(i))) {
                    turns.append((char) ('A' + m));
                }
            }
        }
        return turns.toString();
    }

    @Test
    void ownWorkersComeFirstThenThoseOfOtherNodesByName() {
        String[] ids = {"a/b c", "b", "c", "d".repeat(65_000), "e"};
        // They join in another order than that of the nodes.
        ClusterClient e = worker("n3", 0, ids[4]);
        ClusterClient a = worker("n1", 0, ids[0]);
        ClusterClient d = worker("n2", 1, ids[3]);
        ClusterClient b = worker("n1", 1, ids[1]);
        ClusterClient c = worker("n1", 0, ids[2]);
        publish(publisher("n1"), 1_000);
        assertThat(turns(0, 20, a, b, c, d, e)).isEqualTo("ABCDE".repeat(4));
        for (ClusterClient worker : List.of(a, b, c, d, e)) {
            assertThat(worker.received).hasSize(200).doesNotHaveDuplicates();
        }
        publish(publisher("n2"), 10);
        assertThat(turns(1_000, 1_010, a, b, c, d, e)).isEqualTo("DABCE".repeat(2));
        publish(publisher("n3"), 5);
        assertThat(turns(1_010, 1_015, a, b, c, d, e)).isEqualTo("EABCD");
    }

    @Test
    void aMessageCrossesOnceAndNobodyAsksTheRegistry() {
        ClusterClient d = worker("n2", 1, "d");
        ClusterClient e = worker("n3", 0, "e");
        ClusterClient publisher = publisher("n1");
        world.links.sent(Frame.class);
        long writes = world.registries.writes();
        publish(publisher, 1_000);
        assertThat(d.received).hasSize(500);
        assertThat(e.received).hasSize(500);
        assertThat(world.links.sent(Frame.Directed.class)).hasSize(1_000);
        assertThat(world.links.sent(Frame.Answer.class)).hasSize(1_000);
        assertThat(world.links.sent(Frame.NonShared.class)).isEmpty();
        assertThat(world.registries.writes()).isEqualTo(writes);
        assertThat(publisher.answers()).hasSize(1_000).allMatch(a -> a.startsWith("PUBACK"));
        assertThat(world.box("n1").open()).isZero();
        assertThat(world.box("n1").total(Counter.CLUSTER_DIRECTED)).isEqualTo(1_000);
    }

    @Test
    void plainSubscribersGetEachMessageOnceBesideTheGroups() {
        ClusterClient b = worker("n2", 1, "b");
        ClusterClient c = worker("n3", 0, "c");
        ClusterClient plain = world.box("n2").client(0, "plain").subscribe("t", 1);
        List<ClusterClient> others = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            others.add(world.box(node).client(0, "other-" + node).subscribe("$share/h/#", 1));
        }
        world.settle();
        world.links.sent(Frame.class);
        publish(publisher("n1"), 300);
        assertThat(plain.received).hasSize(300).doesNotHaveDuplicates();
        assertThat(both(b, c)).hasSize(300).doesNotHaveDuplicates();
        List<String> all = new ArrayList<>();
        others.forEach(other -> all.addAll(other.received));
        assertThat(all).hasSize(300).doesNotHaveDuplicates();
        assertThat(world.links.sent(Frame.NonShared.class)).hasSize(300);
    }

    private static List<String> both(ClusterClient a, ClusterClient b) {
        List<String> all = new ArrayList<>(a.received);
        all.addAll(b.received);
        return all;
    }

    @Test
    void workersShareAlikeWhereverItIsPublished() {
        List<ClusterClient> workers = new ArrayList<>();
        IntStream.range(0, 3).forEach(i -> workers.add(worker("n1", i % 2, "m" + i)));
        workers.add(worker("n2", 0, "m3"));
        workers.add(worker("n3", 0, "m4"));
        ClusterClient[] publishers = {publisher("n1"), publisher("n2"), publisher("n3")};
        publishInProportion(publishers, 350);
        workers.forEach(
                m -> assertThat(m.received.size()).isBetween(350 * 14 / 5 - 9, 350 * 14 / 5 + 9));
        for (int i = 5; i < 8; i++) {
            workers.add(worker("n3", i % 2, "m" + i));
        }
        workers.forEach(ClusterClient::news);
        publishInProportion(publishers, 400);
        workers.forEach(
                m -> assertThat(m.received.size()).isBetween(400 * 14 / 8 - 7, 400 * 14 / 8 + 7));
    }

    private void publishInProportion(ClusterClient[] publishers, int rounds) {
        for (int i = 0; i < rounds; i++) {
            for (int k = 0; k < 14; k++) {
                publishers[k < 10 ? 0 : k < 13 ? 1 : 2].publish("t", 1, String.valueOf(sent++));
            }
            world.settle();
        }
    }

    @Test
    void aStuckWorkerOfAnotherNodeHoldsItsWindowAndNoMore() {
        ClusterClient a = worker("n1", 0, "a");
        ClusterClient stuck =
                new ClusterClient(world.box("n2").node, 0, "stuck").connect(10, 3_600).stuck();
        stuck.subscribe(GROUP, 1);
        world.settle();
        ClusterClient publisher = publisher("n1");
        publish(publisher, 200);
        assertThat(stuck.received).hasSize(10);
        assertThat(a.received).hasSize(190);
        assertThat(publisher.answers()).hasSize(200);
        stuck.unstuck();
        world.settle();
        publish(publisher, 100);
        assertThat(stuck.received).hasSize(60);
        assertThat(a.received).hasSize(240);
    }

    @Test
    void aNodeThatGoesDownDoesNotWaitForAStuckWorkerAndLeavesItsBacklogToAnother() {
        ClusterClient worker = worker("n2", 1, "m");
        worker.stuck();
        publish(publisher("n1"), 300);
        assertThat(worker.received).hasSizeLessThan(300);
        world.stop("n1");
        worker.unstuck();
        world.settle();
        assertThat(worker.received).hasSize(300).doesNotHaveDuplicates();
    }
}
