package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node fails while it has the first job of a key, whose queue is on another node. */
class RemoteKeyOrderTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String GROUP = "$share/g/t";
    private static final String OWNER = RendezvousHash.owner(GROUP, NODES);
    private static final String OTHER = OWNER.equals("n1") ? "n2" : "n1";

    private final ClusterWorld world =
            new ClusterWorld(1, 2, SharedWorld.settings(StrategyName.KEY_SHARED), true);
    private ClusterClient publisher;

    @BeforeEach
    void start() {
        world.cluster = new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, true);
        NODES.forEach(world::start);
        world.pass(200);
        publisher = connect(OWNER, "publisher");
        subscribe(OWNER, "spare").drop();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatIsRecoveredWithoutItsWorkerGoesFirst(boolean workerMoves) {
        ClusterClient worker = subscribe(workerMoves ? OWNER : OTHER, "worker").stuck();
        List.of("0", "1", "2").forEach(text -> publisher.publish("t", 1, text));
        world.pass(200);
        if (workerMoves) {
            worker = world.box(OTHER).client(0, "worker").stuck();
            world.pass(1_000);
        }
        assertThat(worker.unacknowledged()).hasSize(1);

        world.links.lose(Frame.KeyQueueMessage.class::isInstance);
        worker.drop();
        world.pass(200);
        lose(OTHER, OWNER);

        assertThat(connect(OWNER, "spare").received).containsExactly("0", "1", "2");
    }

    @Test
    void aJobOfQos0AtAPausedNodeIsNotOvertaken() {
        ClusterClient worker = subscribe(OTHER, "worker");
        world.pause(OTHER);
        publisher.publish("t", 0, "0");
        publisher.publish("t", 1, "1");
        world.pass(2_500);
        ClusterClient spare = connect(OWNER, "spare");
        assertThat(spare.received).isEmpty();

        world.resume(OTHER);
        world.pass(10_000);

        assertThat(Stream.concat(worker.received.stream(), spare.received.stream()))
                .containsExactly("0", "1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostJobOfQos0FreesItsKey(boolean nodeDies) {
        ClusterClient worker = subscribe(OTHER, "worker");
        world.links.lose(Frame.Directed.class::isInstance);
        publisher.publish("t", 0, "0");
        publisher.publish("t", 1, "1");
        world.pass(200);
        world.links.lose(null);
        if (nodeDies) {
            lose(OTHER, OWNER);
            worker = connect(OWNER, "spare");
        }
        world.pass(10_000);

        assertThat(worker.received).containsExactly("1");
        assertThat(world.total(Counter.CLUSTER_UNCERTAIN)).isOne();
    }

    @ParameterizedTest(name = "session expiry {0}, hand-over {1}")
    @CsvSource({
        "3600, complete",
        "3600, unreported",
        "0, complete",
        "0, unreported",
        "0, uncommitted"
    })
    void aJobThatStaysWhenItsQueueMovesGoesFirst(long expiry, String handOver) {
        ClusterClient worker = new ClusterClient(world.box(OWNER).node, 0, "worker");
        worker.connect(100, expiry).stuck();
        world.pass(1_000);
        worker.subscribe(GROUP, 1);
        world.pass(1_000);
        List.of("0", "1", "2").forEach(text -> publisher.publish("t", 1, text));
        world.pass(200);
        assertThat(worker.unacknowledged()).hasSize(1);

        world.box(OWNER).storing = !handOver.equals("uncommitted");
        world.links.lose(
                frame -> handOver.equals("unreported") && frame instanceof Frame.KeyLockReport);
        String next = nextOwner();
        world.start(next);
        world.pass(3_000);
        world.links.lose(frame ->
                frame instanceof Frame.KeyQueueMessage || frame instanceof Frame.KeyLockReport);
        worker.drop();
        world.pass(200);
        lose(OWNER, next);

        assertThat(connect(next, "spare").received).containsExactly("0", "1", "2");
    }

    private static String nextOwner() {
        return Stream.iterate(4, i -> i + 1)
                .map(i -> "n" + i)
                .filter(name -> RendezvousHash.owner(GROUP, List.of(OWNER, name)).equals(name))
                .findFirst()
                .orElseThrow();
    }

    private void lose(String node, String adopter) {
        ClusterWorld.Box dead = world.box(node);
        world.kill(node);
        world.links.lose(null);
        world.pass(10_000);
        world.adopt(dead, adopter);
        world.stop(node);
        world.pass(5_000);
    }

    private ClusterClient subscribe(String node, String id) {
        ClusterClient worker = connect(node, id).subscribe(GROUP, 1);
        world.pass(1_000);
        return worker;
    }

    private ClusterClient connect(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.pass(1_000);
        return client;
    }
}
