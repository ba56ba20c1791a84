package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted node discards nothing on the evidence of a registry that it has not seen whole. */
class IncompleteViewTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String GROUP = "$share/g/t";
    private static final String INTACT = "reordered false, missing [], repeated 0, dropped 0";
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 600 : 40);

    /** A late sender's repeat to a plain subscriber and to a group, and receipts that expire. */
    private static final long[] RARE = {50, 256, 276};

    @ParameterizedTest
    @CsvSource({
        "t,,false",
        "t,,true",
        "$share/g/t,,false",
        "$share/g/t,,true",
        "$share/g/t,key_shared,false",
        "$share/g/t,key_shared,true"
    })
    void aMovingSessionGetsItsMessagesAfterAllNodesRestartWithAnEmptyRegistry(
            String filter, String type, boolean paged) {
        LongStream seeds = LongStream.concat(LongStream.range(0, SEEDS), LongStream.of(RARE));
        assertThat(seeds.mapToObj(seed -> run(seed, filter, type, paged)))
                .filteredOn(outcome -> !outcome.endsWith(INTACT))
                .isEmpty();
    }

    private static String run(long seed, String filter, String type, boolean paged) {
        Random random = new Random(seed * 7_919);
        ClusterWorld world = world(seed, true, paged);
        int qos = type == null ? 1 + random.nextInt(2) : 1;
        ClusterClient first = world.box("n1").client(0, "device");
        ClusterClient publisher = world.box(random.nextBoolean() ? "n1" : "n3").client(1, "source");
        world.pass(100);
        if (type == null) {
            first.subscribe(filter, qos);
        } else {
            first.ask(filter, "subscription-type", type);
        }
        world.pass(100);
        first.drop();
        world.pass(100);
        publisher.completing = false;
        int sent = 0;
        while (sent < 30) {
            publisher.publish("t", qos, "m" + ++sent);
        }
        world.pass(100);

        if (random.nextInt(3) == 0) {
            // Acknowledged after the ack-wait, so that the sender must repeat them.
            world.links.hold("n3", "n1");
            publisher.publish("t", qos, "m" + ++sent);
            world.pass(world.cluster.ackWait() + 100);
        }

        // The session moves because its node stops, or to a client that takes only one message.
        boolean stopping = random.nextBoolean();
        if (!stopping) {
            new ClusterClient(world.box("n2").node, 0, "device").connect(1, 3_600).stuck();
        }
        List<Box> processes = new ArrayList<>(world.boxes());
        for (int steps = random.nextInt(80); steps > 0; steps--) {
            if (stopping && world.boxes().size() == 3) {
                world.goesOnStopping("n1");
            }
            if (random.nextInt(3) == 0 && !publisher.isClosed()) {
                publisher.publish("t", qos, "m" + ++sent);
            }
            world.work(1);
        }
        List<String> missing = acknowledged(publisher);
        restartAll(world, processes, random);
        ClusterClient last =
                world.boxes().get(random.nextInt(world.boxes().size())).client(0, "device");
        world.pass(20_000);

        List<String> received = last.received.stream().map(each -> each.replace("!", "")).toList();
        missing.removeAll(received);
        List<Integer> numbers =
                received.stream()
                        .distinct()
                        .map(each -> Integer.valueOf(each.substring(1)))
                        .toList();
        return "seed %d: reordered %s, missing %s, repeated %d, dropped %d"
                .formatted(
                        seed,
                        type != null && !numbers.equals(numbers.stream().sorted().toList()),
                        missing,
                        qos == 2 ? received.size() - Set.copyOf(received).size() : 0,
                        world.dropped());
    }

    private static List<String> acknowledged(ClusterClient publisher) {
        return new ArrayList<>(
                publisher.answers().stream()
                        .filter(answer -> answer.startsWith("PUB"))
                        .map(answer -> "m" + answer.substring(answer.indexOf(' ') + 1))
                        .toList());
    }

    /** In any order. A restart may meet another wipe, and one node may be adopted instead. */
    private static void restartAll(ClusterWorld world, List<Box> processes, Random random) {
        world.boxes().forEach(box -> world.kill(box.name));
        world.links.release("n3", "n1");
        world.registries.wipe();
        Collections.shuffle(processes, random);
        List<String> adopted = new ArrayList<>();
        int toAdopt = 1 + random.nextInt(4);
        for (int i = 0; i < processes.size(); i++) {
            Box box = processes.get(i);
            if (i == toAdopt) {
                adopted.add(world.adopt(box, processes.getFirst().name).name);
            } else {
                world.restart(box.name, box);
            }
            if (i < toAdopt && random.nextInt(6) == 0) {
                world.work(random.nextInt(60));
                world.registries.wipe();
            }
            handOver(world, adopted, random.nextInt(4) == 0 ? 35_000 : 500);
        }
        handOver(world, adopted, 30_000);
        assertThat(adopted).as("unfinished adoptions").isEmpty();
    }

    private static void handOver(ClusterWorld world, List<String> adopted, long millis) {
        for (long passed = 0; passed < millis; passed += 100) {
            adopted.removeIf(world::goesOnStopping);
            world.pass(100);
        }
    }

    /** Else a node that is slow to apply it takes the others for lost, and adopts them. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theViewIsOutdatedUntilAllOfASnapshotHasBeenApplied(boolean restarted) {
        ClusterWorld world = world(1, true, false);
        Box box = world.box("n1");
        if (restarted) {
            world.kill("n1");
            box = world.restart("n1", box);
        } else {
            box.registry.loseWatch();
        }
        Cluster cluster = box.node.cluster();
        List<Boolean> outdated = new ArrayList<>();
        Cluster.RecordListener probe =
                new Cluster.RecordListener() {
                    @Override
                    public void snapshot(List<Registry.Entry> records, long revision) {
                        outdated.add(cluster.isOutdated());
                    }
                };
        cluster.accessListener(probe); // before the nodes
        cluster.ruleListener(probe); // after the owners of sessions
        world.pass(2_000);

        assertThat(outdated).containsExactly(true, true);
        assertThat(cluster.isOutdated()).isFalse();
        assertThat(cluster.membership().liveNodes()).containsExactly("n2", "n3");
    }

    @Test
    void anAdoptedNodeRetiresOnlyWhenEveryNodeCanHaveAskedForItsReceipts() {
        ClusterWorld world = world(1, true, false);
        List<Box> killed = world.boxes();
        NODES.forEach(world::kill);
        world.registries.wipe();
        world.restart("n1", killed.get(0));
        List<String> adopted = new ArrayList<>(List.of(world.adopt(killed.get(1), "n1").name));
        handOver(world, adopted, 10_000);
        assertThat(adopted).containsExactly("n2");

        world.restart("n3", killed.get(2));
        handOver(world, adopted, 10_000);
        assertThat(adopted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBacklogOutlivesItsLocalWorkerThatExpiredWhileTheNodeWasDown(boolean replicated) {
        ClusterWorld world = world(1, replicated, false);
        offlineWorker(world, "n2", "other", 3_600);
        restartAfterItsWorkerExpired(world);
        world.pass(40_000);

        ClusterClient other = world.box("n2").client(0, "other");
        world.pass(2_000);
        assertThat(other.received).containsExactly("queued");
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aGroupWithoutWorkersEndsOnceAllReplicatedNodesAreKnown() {
        ClusterWorld world = world(1, true, false);
        restartAfterItsWorkerExpired(world);
        world.pass(2_000);

        assertThat(world.box("n1").node.groups()).isZero();
        assertThat(world.box("n1").dropped(DropReason.GROUP_ENDED)).isEqualTo(1);
    }

    @Test
    void withOneReplicaTooAGroupWithoutWorkersEndsOnceTheViewIsComplete() {
        ClusterWorld world = world(1, false, false);
        restartAfterItsWorkerExpired(world);
        world.pass(1_000);

        assertThat(world.box("n1").node.groups()).isZero();
        assertThat(world.box("n1").dropped(DropReason.GROUP_ENDED)).isEqualTo(1);
    }

    @Test
    void theFirstWorkerOfAGroupThatIsOnlyKeptChoosesItsType() {
        ClusterWorld world = world(1, false, false);
        restartAfterItsWorkerExpired(world);
        ClusterClient worker = world.box("n1").client(0, "worker");
        world.settle();
        worker.ask(GROUP, "subscription-type", "exclusive");
        world.pass(2_000);

        assertThat(worker.answers()).containsExactly("SUBACK 1");
        assertThat(worker.received).containsExactly("queued");
    }

    @Test
    void theOnlyWorkerKeepsItsGroupAfterARestartAlthoughItsUserIsDeleted() {
        ClusterWorld world =
                new ClusterWorld(
                        1,
                        2,
                        SharedWorld.settings(
                                StrategyName.ROUND_ROBIN_PER_GROUP,
                                OfflineWorkers.KEEP,
                                Overflow.SLOW,
                                1_000),
                        true);
        Users users = new Users();
        world.authenticator = users;
        Box killed = world.start("n1");
        world.pass(200);
        offlineWorker(world, "n1", "worker", 3_600);
        world.kill("n1");
        Box restarted = world.restart("n1", killed);
        world.pass(100);
        ClusterClient worker = restarted.client(0, "worker");
        world.pass(200);
        worker.drop();
        users.deleted = true;
        restarted.node.reauthorize();
        world.pass(40_000);

        assertThat(restarted.node.groups()).isEqualTo(1);
    }

    private static final class Users implements Authenticator {
        boolean deleted;

        @Override
        public Result authenticate(Connect connect, ConnectionInfo info) {
            return Result.ACCEPTED;
        }

        @Override
        public Result reauthenticate(Identity client) {
            return deleted
                    ? new Result.Refused(ReasonCode.NOT_AUTHORIZED, "deleted")
                    : Result.ACCEPTED;
        }
    }

    private static void restartAfterItsWorkerExpired(ClusterWorld world) {
        offlineWorker(world, "n1", "brief", 5);
        ClusterClient publisher = world.box("n1").client(1, "source");
        world.pass(100);
        publisher.publish("t", 1, "queued");
        world.pass(100);
        assertThat(publisher.answers()).containsExactly("PUBACK 1");

        Box killed = world.box("n1");
        world.kill("n1");
        world.pass(10_000);
        Box restarted = world.restart("n1", killed);
        // Its timers run before the registry answers.
        restarted.registry.pause();
        world.pass(500);
        restarted.registry.unpause();
    }

    private static void offlineWorker(ClusterWorld world, String node, String id, long expiry) {
        ClusterClient worker = new ClusterClient(world.box(node).node, 0, id).connect(100, expiry);
        world.pass(100);
        worker.subscribe(GROUP, 1);
        world.pass(100);
        worker.drop();
        world.pass(100);
    }

    private static ClusterWorld world(long seed, boolean replicated, boolean paged) {
        ClusterWorld world = new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true);
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, replicated);
        world.statefulNodes = replicated ? Set.copyOf(NODES) : null;
        if (paged) {
            world.paging = new CoreSettings.Paging(1L << 30, 300, 8, false, false, false, false);
        }
        NODES.forEach(world::start);
        world.pass(1_200);
        return world;
    }
}
