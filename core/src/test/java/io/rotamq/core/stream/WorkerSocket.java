package io.rotamq.core.stream;

import io.rotamq.core.FakeConnection;
import io.rotamq.core.Node;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;

/**
 * A TCP connection between a simulated worker and a node. Packets wait in it until the test lets
 * them through, and each end learns of the connection's end by itself, or never.
 */
final class WorkerSocket extends FakeConnection {
    final LeasedWorker worker;
    final Node node;
    private final Deque<Packet> toBroker = new ArrayDeque<>();
    private final Deque<Packet> toWorker = new ArrayDeque<>();
    private boolean brokerOpen = true;
    private boolean workerOpen = true;

    /** Nothing passes any more, not even the news that the other end is closed. */
    private boolean severed;

    private boolean answered;
    private boolean reset;
    private boolean reading = true;

    WorkerSocket(LeasedWorker worker, Node node, int shard) {
        super(node::shard, shard);
        this.node = node;
        this.worker = worker;
    }

    void write(Packet packet) {
        if (workerOpen && !severed) {
            toBroker.add(packet);
        }
    }

    /** The worker closes its end. What it has written may still arrive. */
    void leave() {
        workerOpen = false;
    }

    /** A part of what is on its way to the broker still arrives, and then nothing. */
    void sever(Random random) {
        for (int lost = random.nextInt(toBroker.size() + 1); lost > 0; lost--) {
            toBroker.removeLast();
        }
        toWorker.clear();
        severed = true;
    }

    /** The broker's end sees a reset, after what has arrived. */
    void resetAtBroker() {
        reset = true;
    }

    /** The worker's end sees a reset. */
    void endAtWorker() {
        if (workerOpen) {
            workerOpen = false;
            worker.disconnected();
        }
    }

    /** The node's process is gone. Its machine may or may not tell the worker. */
    void nodeDied(Random random) {
        brokerOpen = false;
        if (!isClosed() && random.nextInt(3) == 0) {
            sever(random);
        }
    }

    boolean isSevered() {
        return severed;
    }

    boolean isAnswered() {
        return answered;
    }

    boolean isOver() {
        return !brokerOpen && !workerOpen;
    }

    /** Lets the node take one packet or the end; false if there is neither. */
    boolean stepToBroker() {
        if (!brokerOpen) {
            return false;
        }
        boolean flows = reading && !worker.frozen && !isClosed();
        if (flows && !toBroker.isEmpty()) {
            toBroker(toBroker.remove());
            return true;
        }
        if (isClosed() || reset || (flows && !workerOpen && !severed)) {
            brokerOpen = false;
            drop();
            return true;
        }
        return false;
    }

    /** The same for the worker. */
    boolean stepToWorker() {
        if (!workerOpen || severed || worker.frozen) {
            return false;
        }
        if (!toWorker.isEmpty()) {
            worker.receive(toWorker.remove());
            return true;
        }
        if (!brokerOpen) {
            endAtWorker();
            return true;
        }
        return false;
    }

    @Override
    public void send(Packet packet) {
        answered = true;
        if (!severed) {
            toWorker.add(packet);
        }
    }

    @Override
    public void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long expiry,
            int[] identifiers) {
        send(
                new Publish(
                        publish.topic(),
                        publish.payload(),
                        qos,
                        retain,
                        dup,
                        packetId,
                        expiry,
                        publish.properties()));
    }

    @Override
    public void setReading(boolean next) {
        reading = next;
    }

    @Override
    public boolean isReading() {
        return reading;
    }
}
