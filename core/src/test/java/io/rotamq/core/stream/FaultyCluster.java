package io.rotamq.core.stream;

import io.rotamq.core.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes that crash, restart, stand still, drain, are cut off and lose their leaders. A leader
 * that is replaced may go on for a while without knowing it.
 */
final class FaultyCluster extends FaultyBroker {
    private static final int SLOTS = StreamCluster.NAMES.size();
    private static final int ELECTION_MILLIS = 1_000;

    private final World world;
    private final Map<String, StreamCluster.Instance> paused = new HashMap<>();
    private final Set<String> failing = new HashSet<>();

    /** A cluster in which not all nodes need to be running. */
    static final class World extends StreamCluster {
        World(Random random) {
            super(random);
        }

        @Override
        void fillVacancies() {
            if (instances.size() == SLOTS) {
                super.fillVacancies();
            }
        }
    }

    FaultyCluster(World world, Random random, Agenda agenda) {
        super(random, agenda);
        this.world = world;
    }

    @Override
    @Nullable Node anyNode() {
        String name = anyName();
        StreamCluster.Instance instance = world.instances.getOrDefault(name, paused.get(name));
        return instance == null || !instance.ready ? null : instance.core;
    }

    @Override
    boolean isRunning(Node node) {
        return world.instances.values().stream().anyMatch(each -> each.core == node);
    }

    @Override
    String nameOf(Node node) {
        return world.instances.entrySet().stream()
                .filter(each -> each.getValue().core == node)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse("a node that has stopped");
    }

    @Override
    StreamClient connect(String id) {
        return world.open(id, 1, 0);
    }

    @Override
    void tick(long millis) {
        world.tick(millis);
    }

    @Override
    void step() {
        int lot = random.nextInt(10);
        StreamCluster.Instance instance = world.instances.get(anyName());
        if (lot < 4 && instance != null) {
            instance.run(random.nextInt(2));
        } else if (lot < 8) {
            world.network.step();
        } else {
            world.slots.step();
            world.etcd.step();
        }
    }

    @Override
    void settle() {
        world.settle();
    }

    @Override
    void fail(long millis) {
        String name = anyName();
        int lot = random.nextInt(15);
        if (lot == 0) {
            agenda.note("a link of " + name + " breaks");
            world.network.breakStream(name, anyName());
        } else if (lot == 12) {
            agenda.note("nothing is committed for " + millis);
            world.slots.quorum(false);
            agenda.after(millis, () -> world.slots.quorum(true));
        } else if (lot > 12) {
            String other = anyName();
            agenda.note(name + " does not reach " + other + " for " + millis);
            world.network.cut(name, other);
            agenda.after(millis, () -> world.network.heal(name, other));
        } else if (lot < 4) {
            moveLeader(random.nextInt(SLOTS), lot == 1);
        } else if (failing.isEmpty()) {
            failing.add(name);
            failNode(name, lot, millis);
            agenda.after(millis, failing::clear);
        }
    }

    private void failNode(String name, int lot, long millis) {
        switch (lot) {
            case 4, 5 -> kill(name, "crashes", millis);
            case 6 -> {
                forEachSlotOf(name, slot -> moveLeader(slot, false));
                settle();
                shutDown(world.instances.get(name).core);
                world.instances.get(name).registry.close();
                kill(name, "stops", millis);
            }
            case 7 -> {
                failing.addAll(StreamCluster.NAMES);
                StreamCluster.NAMES.forEach(each -> kill(each, "crashes", millis));
            }
            case 8 -> pause(name, millis);
            case 9, 10 -> isolate(name, millis);
            default -> {
                agenda.note(name + " drains for " + millis);
                forEachSlotOf(name, slot -> moveLeader(slot, false));
                drain(world.instances.get(name).core, millis);
            }
        }
    }

    private void kill(String name, String how, long millis) {
        agenda.note(name + " " + how + " for " + millis);
        endSockets(world.instances.get(name).core);
        world.kill(name);
        electSoon(name);
        agenda.after(
                millis,
                () -> {
                    agenda.note(name + " starts");
                    world.start(name);
                    world.at(name);
                });
    }

    private void pause(String name, long millis) {
        agenda.note(name + " stands still for " + millis);
        StreamCluster.Instance instance = world.instances.remove(name);
        paused.put(name, instance);
        instance.registry.pause();
        world.network.pause(name);
        electSoon(name);
        agenda.after(
                millis,
                () -> {
                    agenda.note(name + " goes on");
                    world.instances.put(name, paused.remove(name));
                    instance.registry.unpause();
                    world.network.resume(name);
                    agenda.after(random.nextInt(ELECTION_MILLIS), world.slots::tellDeposed);
                });
    }

    /** Its workers still reach it, and half of the time it still reaches etcd. */
    private void isolate(String name, long millis) {
        boolean fromEtcd = random.nextBoolean();
        agenda.note(name + " is cut off for " + millis + (fromEtcd ? ", also from etcd" : ""));
        StreamCluster.Instance instance = world.instances.get(name);
        world.isolate(name);
        if (fromEtcd) {
            instance.registry.partition();
        }
        electSoon(name);
        agenda.after(ELECTION_MILLIS + random.nextInt(ELECTION_MILLIS), world.slots::tellDeposed);
        agenda.after(
                millis,
                () -> {
                    agenda.note(name + " is reachable");
                    world.heal();
                    instance.registry.heal();
                });
    }

    private void electSoon(String lost) {
        agenda.after(
                random.nextInt(ELECTION_MILLIS),
                () -> {
                    for (int slot = 0; slot < SLOTS && failing.contains(lost); slot++) {
                        String leader = world.slots.leader(slot);
                        if (leader == null || leader.equals(lost)) {
                            moveLeader(slot, true);
                        }
                    }
                });
    }

    private void moveLeader(int slot, boolean abruptly) {
        List<String> healthy =
                world.instances.keySet().stream()
                        .filter(each -> !failing.contains(each) && world.slots.hasStarted(each))
                        .toList();
        if (healthy.isEmpty()) {
            return;
        }
        String next = healthy.get(random.nextInt(healthy.size()));
        if (abruptly) {
            agenda.note(next + " is elected in slot " + slot);
            world.slots.elect(slot, next);
            agenda.after(random.nextInt(ELECTION_MILLIS), world.slots::tellDeposed);
        } else if (world.slots.leader(slot) != null) {
            agenda.note("slot " + slot + " moves to " + next);
            world.slots.transfer(slot, next);
        }
    }

    private void forEachSlotOf(String name, IntConsumer action) {
        IntStream.range(0, SLOTS)
                .filter(slot -> name.equals(world.slots.leader(slot)))
                .forEach(action);
    }

    private String anyName() {
        return StreamCluster.NAMES.get(random.nextInt(SLOTS));
    }
}
