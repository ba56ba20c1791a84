package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Several nodes with a group that keeps order by key, and what its workers got of each key. It
 * fails as soon as two messages of a key are out at a time, or one comes out of order. One thread.
 */
final class KeyQueueCluster {
    static final String GROUP = "$share/g/k/#";
    private static final GroupSettings SETTINGS =
            new GroupSettings(
                    "test",
                    SharedWorld.settings(StrategyName.KEY_SHARED).choice(),
                    GroupSettings.DEFAULTS.offlineWorkers(),
                    GroupSettings.DEFAULTS.backlog(),
                    100,
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    final ClusterWorld world;
    final Map<String, ClusterClient> workers = new LinkedHashMap<>();
    final Map<String, String> places = new TreeMap<>();
    final Map<String, ClusterClient> publishers = new HashMap<>();

    /** Payloads "key number" by key, in the order in which workers got them. */
    final Map<String, List<Integer>> received = new HashMap<>();

    final Map<String, Integer> published = new HashMap<>();
    private final Random random;
    int repeats;

    /** Whether messages may be missing, for a node was killed. */
    private boolean lossy;

    private boolean ordered = true;

    KeyQueueCluster(long seed, String... nodes) {
        random = new Random(seed);
        world = new ClusterWorld(seed, 2, SETTINGS, true, nodes);
    }

    ClusterClient worker(String node, String id) {
        ClusterClient worker = world.box(node).client(0, id).subscribe(GROUP, 1).stuck();
        workers.put(id, worker);
        places.put(id, node);
        settle();
        List<String> answers = worker.answers();
        if (answers.isEmpty()) {
            // A new node cannot tell a registered node that has gone from one that is starting.
            pass(ClusterWorld.SETTINGS.agreementWait());
            answers = worker.answers();
        }
        assertThat(answers).containsExactly("SUBACK 1");
        return worker;
    }

    /** Each key has one publisher, so that there is one order. */
    void publish(String node, String key, int count) {
        ClusterClient publisher =
                publishers.computeIfAbsent(
                        node, name -> world.box(name).client(1, "publisher-" + name));
        for (int i = 0; i < count; i++) {
            int number = published.merge(key, 1, Integer::sum);
            publisher.publish("k/" + key, 1, key + " " + number);
            look();
        }
    }

    /** A few things happen, and each time it is looked at what has arrived. */
    void work(int steps) {
        for (int i = 0; i < steps; i++) {
            world.work(1);
            look();
        }
    }

    void settle() {
        world.settle();
        look();
    }

    void pass(long millis) {
        world.pass(millis);
        look();
    }

    /** From now on messages of a key may be out at the same time. */
    void unordered() {
        ordered = false;
    }

    private void look() {
        Map<String, String> held = new HashMap<>();
        workers.forEach((id, worker) -> {
            worker.news().forEach(this::arrives);
            for (String payload : worker.unacknowledged()) {
                String before = held.put(key(payload), payload + " at " + id);
                if (ordered) {
                    assertThat(before).as(payload + " at " + id + " beside").isNull();
                }
            }
        });
    }

    private void arrives(String payload) {
        boolean repeated = payload.endsWith("!");
        String number = payload.replaceAll(".* |!", "");
        List<Integer> before =
                received.computeIfAbsent(key(payload), key -> new ArrayList<>(List.of(0)));
        int expected = before.getLast() + 1;
        if (lossy && Integer.parseInt(number) > expected) {
            before.add(Integer.parseInt(number));
        } else if (repeated || Integer.parseInt(number) == expected - 1) {
            assertThat(number).as(payload).isEqualTo(String.valueOf(expected - 1));
            repeats++;
        } else {
            assertThat(number).as(payload).isEqualTo(String.valueOf(expected));
            before.add(expected);
        }
    }

    private static String key(String payload) {
        return payload.substring(0, payload.indexOf(' '));
    }

    /** A node hands over what it has and ends; its clients connect elsewhere. */
    void stop(String node, Supplier<String> others) {
        ClusterWorld.Box box = world.box(node);
        List<String> away = new ArrayList<>();
        places.forEach((id, place) -> {
            if (place.equals(node)) {
                away.add(id);
                Objects.requireNonNull(workers.remove(id)).drop();
            }
        });
        boolean done = false;
        for (int i = 0; i < 200 && !done; i++) {
            pass(50);
            done = box.shard(0).handOver();
            done &= box.shard(1).handOver();
            if (i == 5) {
                // Some do not wait until it has ended.
                away.removeIf(id -> id.hashCode() % 2 == 0 && comes(others.get(), id));
            }
        }
        assertThat(done).as(node + " has handed over").isTrue();
        world.kill(node);
        away.forEach(id -> comes(others.get(), id));
        settle();
    }

    /** A process ends without a word, and the clients there do not come back. */
    void kill(String node) {
        lossy = true;
        places.values().removeIf(node::equals);
        workers.keySet().retainAll(places.keySet());
        world.kill(node);
        settle();
    }

    /** The client of a session connects there. */
    private boolean comes(String node, String id) {
        workers.put(id, world.box(node).client(random.nextInt(2), id).stuck());
        places.put(id, node);
        return true;
    }

    /** Workers acknowledge one after the other, until nothing is left. */
    void finish() {
        for (int i = 0; i < 10_000; i++) {
            boolean idle = true;
            for (ClusterClient worker : workers.values()) {
                if (!worker.unacknowledged().isEmpty()) {
                    worker.acknowledgeOne();
                    settle();
                    idle = false;
                }
            }
            if (idle) {
                break;
            }
        }
    }

    void allArrived() {
        published.forEach((key, count) ->
                assertThat(received.get(key)).as(key).isNotNull().hasSize(count + 1));
        assertThat(world.dropped()).isZero();
    }

    int pendingOn(String node) {
        List<Integer> pending = new ArrayList<>();
        world.box(node).node.forEachGroup(group -> pending.add(group.pending()));
        return pending.getFirst();
    }

    /** The node that keeps the key queues, by the memory of all. */
    String keeper() {
        List<String> keepers = new ArrayList<>();
        for (ClusterWorld.Box box : world.boxes()) {
            box.node.forEachGroup(group -> {
                if (group.keyOwnerNode() == null) {
                    keepers.add(box.name);
                }
            });
        }
        assertThat(keepers).hasSize(1);
        return keepers.getFirst();
    }
}
