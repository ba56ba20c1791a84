package io.rotamq.tools.bench.load;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.rotamq.tools.bench.report.Latency;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/** Publishes in batches, at a given rate or as fast as its window and the socket allow. */
final class Publisher extends LoadClient {
    private static final int BATCH_MESSAGES = 64;
    private static final int BATCH_BYTES = 256 * 1024;
    private static final int MAX_PACKET_ID = 65_535;
    private static final long TIMER_RESOLUTION_NANOS = 1_000_000;
    private static final int FREE = -1;

    private final int index;
    private final int publishers;
    private final Traffic traffic;
    private final Arrivals arrivals;
    private final PublishEncoder encoder;
    private final int batch;
    private final double intervalNanos;
    private final BitSet refused = new BitSet();

    // The publishes in flight, by the low bits of their packet identifiers.
    private final int[] sequences;
    private final long[] sendTimes;

    private int window;
    private int outstanding;
    private int packetId;
    private int published;
    private int limit;
    private long start;

    /** When the next message is due, in intervals since the start. */
    private double nextDue;

    private long readAt;
    private boolean running;
    private boolean batchQueued;

    Publisher(
            LoadLoop loop,
            Endpoint endpoint,
            int index,
            Workload workload,
            PublishEncoder encoder) {
        super(loop, endpoint, "p" + index, workload.traffic().inflight());
        this.index = index;
        this.encoder = encoder;
        publishers = workload.publishers().count();
        traffic = workload.traffic();
        arrivals = workload.publishers().arrivals();
        batch = Math.clamp(BATCH_BYTES / encoder.maxPacketBytes(), 1, BATCH_MESSAGES);
        intervalNanos = traffic.rate() == 0 ? 0 : 1e9 * publishers / traffic.rate();
        sequences = new int[Integer.highestOneBit(traffic.inflight()) * 2];
        sendTimes = new long[sequences.length];
        Arrays.fill(sequences, FREE);
    }

    void start(long nanoTime) {
        long share = (traffic.messages() + publishers - 1 - index) / publishers;
        limit = traffic.messages() == 0 ? Integer.MAX_VALUE : (int) share;
        start = nanoTime + (long) (intervalNanos * index / publishers);
        running = true;
        tick();
    }

    void stop() {
        if (running) {
            running = false;
            loop.counters.finishedPublishers++;
        }
    }

    /** The sequence numbers that the broker must deliver. */
    BitSet accepted() {
        BitSet accepted = new BitSet();
        accepted.set(0, published);
        accepted.andNot(refused);
        Arrays.stream(sequences).filter(sequence -> sequence != FREE).forEach(accepted::clear);
        return accepted;
    }

    @Override
    void onAccepted(MqttMessage connAck) {
        window =
                Math.min(
                        traffic.inflight(),
                        Packets.property(connAck, MqttProperties.RECEIVE_MAXIMUM, MAX_PACKET_ID));
        if (window < traffic.inflight() && traffic.qos() > 0) {
            loop.warnings.add("the broker limits each publisher's window to " + window);
        }
        int maxBytes =
                Packets.property(connAck, MqttProperties.MAXIMUM_PACKET_SIZE, Integer.MAX_VALUE);
        if (Integer.compareUnsigned(encoder.maxPacketBytes(), maxBytes) > 0) {
            fail("--size does not fit the broker's Maximum Packet Size of " + maxBytes + " bytes");
        }
    }

    @Override
    public void onRead(long nanoTime) {
        readAt = nanoTime;
    }

    @Override
    public void onAcknowledgement(int type, int id, int reasonCode) {
        int slot = slot(id);
        if (sequences[slot] == FREE) {
            return;
        }
        if (reasonCode >= Packets.FAILURE) {
            if (refused.isEmpty()) {
                loop.errors.add(
                        "the broker refused publishes with reason code 0x%02X"
                                .formatted(reasonCode));
            }
            refused.set(sequences[slot]);
            loop.counters.refused++;
        } else if (type == FrameDecoder.PUBREC) {
            reply(FrameDecoder.PUBREL, id);
            return;
        }
        sequences[slot] = FREE;
        outstanding--;
        loop.counters.unacknowledged--;
        Latency.record(loop.ackLatency, readAt - sendTimes[slot]);
    }

    @Override
    void onReady() {
        if (!running || batchQueued || !channel().isWritable()) {
            return;
        }
        long now = System.nanoTime();
        int count =
                Math.min(
                        Math.min(batch, limit - published),
                        traffic.qos() == 0 ? batch : window - outstanding);
        if (intervalNanos > 0) {
            count = countDue(now, count);
        }
        if (count == batch) {
            // A timer, not a task: the loop runs a chain of tasks without reading its sockets.
            batchQueued = true;
            loop.executor.schedule(this::nextBatch, 0, TimeUnit.NANOSECONDS);
        }
        if (count > 0) {
            send(count, now);
        }
        if (published == limit) {
            stop();
        }
    }

    private void nextBatch() {
        batchQueued = false;
        onReady();
    }

    private void tick() {
        onReady();
        if (running && intervalNanos > 0) {
            long delay = due() - System.nanoTime();
            loop.executor.schedule(
                    this::tick, delay > 0 ? delay : TIMER_RESOLUTION_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    private long due() {
        return start + (long) Math.ceil(nextDue * intervalNanos);
    }

    private int countDue(long now, int most) {
        double elapsed = (now - start) / intervalNanos;
        int count = 0;
        for (double at = nextDue; count < most && at <= elapsed; count++) {
            at += arrivals.gap(index, published + count + 1);
        }
        return count;
    }

    private void send(int count, long now) {
        ByteBuf out = channel().alloc().ioBuffer(count * encoder.maxPacketBytes());
        for (int i = 0; i < count; i++) {
            // A late message counts from when it was due, which avoids coordinated omission.
            long sendTime =
                    intervalNanos == 0 ? now : Math.min(now, due() + TIMER_RESOLUTION_NANOS);
            if (traffic.qos() > 0) {
                reservePacketId(sendTime);
            }
            encoder.write(out, packetId, index, published++, sendTime);
            if (intervalNanos > 0) {
                nextDue += arrivals.gap(index, published);
            }
        }
        loop.counters.published += count;
        channel().writeAndFlush(out, channel().voidPromise());
    }

    private void reservePacketId(long sendTime) {
        do {
            packetId = packetId % MAX_PACKET_ID + 1;
        } while (sequences[slot(packetId)] != FREE);
        sequences[slot(packetId)] = published;
        sendTimes[slot(packetId)] = sendTime;
        outstanding++;
        loop.counters.unacknowledged++;
    }

    private int slot(int id) {
        return id & sequences.length - 1;
    }
}
