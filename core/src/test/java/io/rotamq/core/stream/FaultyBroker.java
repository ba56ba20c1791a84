package io.rotamq.core.stream;

import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.admin.ShardDrain;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes of a run as its workers meet them: up, down or standing still. */
abstract class FaultyBroker {
    static final int LONGEST_TICK = 100;

    final Random random;
    final Agenda agenda;
    final List<LeasedWorker> workers = new ArrayList<>();
    final List<WorkerSocket> sockets = new ArrayList<>();

    FaultyBroker(Random random, Agenda agenda) {
        this.random = random;
        this.agenda = agenda;
    }

    /** The process behind one of the addresses; null if it refuses the connection. */
    abstract @Nullable Node anyNode();

    abstract boolean isRunning(Node node);

    abstract String nameOf(Node node);

    /** Sends a publisher's CONNECT to a node that is running. */
    abstract StreamClient connect(String id);

    abstract void tick(long millis);

    /** Lets one part of a node do one thing. */
    abstract void step();

    /** Lets the nodes do all that they can. */
    abstract void settle();

    /** Begins a fault that is repaired after so long. */
    abstract void fail(long millis);

    /** Sets the wall clock as far ahead as it has ever been, since stored retries wait for that. */
    void advanceWallClock() {}

    /** Lets time pass for the nodes, the workers and the faults. */
    final void advance() {
        tick(1 + random.nextInt(LONGEST_TICK));
        workers.forEach(LeasedWorker::tick);
        agenda.runDue();
        sockets.removeIf(WorkerSocket::isOver);
    }

    /** Lets so many random things happen that take no time. */
    final void run(int steps) {
        for (int i = 0; i < steps; i++) {
            if (sockets.isEmpty() || random.nextBoolean()) {
                step();
            } else {
                step(sockets.get(random.nextInt(sockets.size())), random.nextBoolean());
            }
        }
    }

    /** Lets everything happen that takes no time. */
    final void run() {
        for (int round = 0; round < 100_000; round++) {
            settle();
            boolean busy = false;
            for (WorkerSocket socket : List.copyOf(sockets)) {
                while (step(socket, true) || step(socket, false)) {
                    busy = true;
                }
            }
            if (!busy) {
                return;
            }
        }
        throw new AssertionError("the workers do not come to rest");
    }

    /** Whether a CONNECT of this worker may still take a session over. */
    final boolean mayStillConnect(LeasedWorker worker) {
        return sockets.stream().anyMatch(each -> each.worker == worker && !each.isAnswered());
    }

    private boolean step(WorkerSocket socket, boolean toBroker) {
        return toBroker ? isRunning(socket.node) && socket.stepToBroker() : socket.stepToWorker();
    }

    /** The steps of a SIGTERM, after which the process ends. */
    final void shutDown(Node node) {
        node.streams().stop();
        onEachShard(node, Shard::publishWills);
        onEachShard(node, Shard::disconnectClients);
        onEachShard(node, Shard::disconnectAll);
        onEachShard(node, Shard::flush);
    }

    final void endSockets(Node node) {
        sockets.stream().filter(each -> each.node == node).forEach(each -> each.nodeDied(random));
    }

    /** Sends the node's clients away as a drain does, until the time is up. */
    final void drain(Node node, long millis) {
        List<ShardDrain> drains = node.admin().shards().stream().map(ShardAdmin::newDrain).toList();
        node.admin().refuseClients(true);
        for (long at = 0; at < millis; at += 200) {
            agenda.after(at, () -> drains.forEach(each -> each.step(1, true, _ -> {})));
        }
        agenda.after(
                millis,
                () -> {
                    drains.forEach(ShardDrain::cancel);
                    node.admin().refuseClients(false);
                });
    }

    private void onEachShard(Node node, Consumer<Shard> action) {
        IntStream.range(0, node.shards()).mapToObj(node::shard).forEach(action);
        settle();
    }
}
