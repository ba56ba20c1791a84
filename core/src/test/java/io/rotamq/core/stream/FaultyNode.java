package io.rotamq.core.stream;

import io.rotamq.core.Node;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A standalone broker that crashes, restarts, stands still, drains, or whose disk or clock fails.
 */
final class FaultyNode extends FaultyBroker {
    private final StreamWorld world;
    private boolean down;
    private boolean paused;
    private boolean diskStalls;
    private boolean failing;
    private long furthestAhead;

    FaultyNode(StreamWorld world, Random random, Agenda agenda) {
        super(random, agenda);
        this.world = world;
    }

    @Override
    @Nullable Node anyNode() {
        return down ? null : world.node;
    }

    @Override
    boolean isRunning(Node node) {
        return node == world.node && !down && !paused;
    }

    @Override
    String nameOf(Node node) {
        return "the broker";
    }

    @Override
    StreamClient connect(String id) {
        return world.connect(id, 1, 0);
    }

    @Override
    void tick(long millis) {
        if (isRunning(world.node)) {
            world.tick(millis);
        } else {
            world.now += millis;
        }
    }

    @Override
    void step() {
        if (isRunning(world.node) && diskStalls) {
            world.run(random.nextInt(world.node.shards()));
        } else if (isRunning(world.node)) {
            world.step(random, "");
        }
    }

    @Override
    void settle() {
        if (isRunning(world.node) && diskStalls) {
            for (int turn = 0; turn < 20; turn++) {
                world.run(turn % world.node.shards());
            }
        } else if (isRunning(world.node)) {
            world.settle();
        }
    }

    @Override
    void fail(long millis) {
        if (failing) {
            return;
        }
        failing = true;
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> kill("crashes", millis);
            case 3, 4 -> {
                shutDown(world.node);
                kill("stops", millis);
            }
            case 5 -> {
                agenda.note("the broker stands still for " + millis);
                paused = true;
                agenda.after(millis, () -> paused = false);
            }
            case 6 -> {
                agenda.note("the broker drains for " + millis);
                drain(world.node, millis);
            }
            case 7, 8 -> stallDisk(millis);
            default -> {
                agenda.note("the wall clock jumps");
                world.wallError = random.nextInt(-3_600_000, 3_600_000);
                furthestAhead = Math.max(furthestAhead, world.wallError);
                agenda.after(millis, () -> world.wallError = 0);
            }
        }
        agenda.after(millis + 2 * LONGEST_TICK, () -> failing = false);
    }

    @Override
    void advanceWallClock() {
        world.wallError = furthestAhead;
    }

    /** Half of the time it ends in a crash. */
    private void stallDisk(long millis) {
        agenda.note("the disk stalls for " + millis);
        diskStalls = true;
        agenda.after(millis, () -> diskStalls = false);
        if (random.nextBoolean()) {
            agenda.after(millis / 2, () -> kill("crashes", millis / 2));
        }
    }

    private void kill(String how, long millis) {
        agenda.note("the broker " + how + " for " + millis);
        down = true;
        endSockets(world.node);
        world.clients.forEach(StreamClient::close);
        agenda.after(
                millis,
                () -> {
                    agenda.note("the broker starts");
                    down = false;
                    diskStalls = false;
                    world.crash();
                });
    }
}
