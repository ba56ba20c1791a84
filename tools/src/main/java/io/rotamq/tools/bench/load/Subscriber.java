package io.rotamq.tools.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.rotamq.tools.bench.report.Latency;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Packets;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Receives and acknowledges messages. With a random delay, it works on one at a time. */
final class Subscriber extends LoadClient {
    private static final ByteBuf SETTLE_PROPERTY =
            Unpooled.wrappedBuffer("rotamq-settle".getBytes(UTF_8));
    private static final byte[] DONE = "done".getBytes(UTF_8);
    private static final int MAX_SETTLEMENT_BYTES = 2 + 127;

    private final GroupTracker tracker;
    private final int member;
    private final String filter;
    private final @Nullable String streamType;
    private final @Nullable JobRunner runner;
    private final Workload.Subscribers behaviour;
    private final Traffic traffic;
    private final long maxDelayNanos;
    private final BitSet awaitingRelease = new BitSet();
    private final Queue<Runnable> processing = new ArrayDeque<>(0);
    private volatile boolean hasSession;
    private long received;
    private long readAt;

    Subscriber(
            LoadLoop loop,
            Endpoint endpoint,
            int index,
            Workload workload,
            GroupTracker tracker,
            int member,
            String filter) {
        super(loop, endpoint, "s" + index, workload.subscribers().receiveMaximum());
        this.tracker = tracker;
        this.member = member;
        this.filter = filter;
        behaviour = workload.subscribers();
        traffic = workload.traffic();
        maxDelayNanos = behaviour.maxDelay().toNanos();
        streamType = tracker.group().streamType();
        Jobs jobs = behaviour.jobs();
        runner = jobs == null ? null : new JobRunner(this, tracker, member, jobs);
    }

    /** Connects, and subscribes unless the broker resumed the session. */
    CompletableFuture<?> join() {
        return connect(behaviour.persistent())
                .thenCompose(connAck ->
                        ((MqttConnAckMessage) connAck).variableHeader().isSessionPresent()
                                ? CompletableFuture.completedFuture(connAck)
                                : request("SUBACK", this::subscribe));
    }

    /** Removes a persistent session by a clean connection, which works in both MQTT versions. */
    CompletableFuture<?> removeSession() {
        return hasSession ? connect(false).thenCompose(_ -> disconnect()) : disconnect();
    }

    long received() {
        return received;
    }

    @Override
    void onConnect(MqttProperties properties) {
        Jobs jobs = behaviour.jobs();
        if (jobs != null) {
            properties.add(
                    new UserProperty("rotamq-concurrency", Integer.toString(jobs.concurrency())));
            int prefetch = behaviour.receiveMaximum() - jobs.concurrency();
            if (prefetch > 0) {
                properties.add(new UserProperty("rotamq-prefetch", Integer.toString(prefetch)));
            }
        }
    }

    @Override
    void onAccepted(MqttMessage packet) {
        if (packet instanceof MqttConnAckMessage) {
            hasSession = behaviour.persistent();
        } else if (Packets.reasonCode(packet) < traffic.qos()) {
            fail("the broker grants only QoS " + Packets.reasonCode(packet) + "; lower --qos");
        }
    }

    @Override
    String describeRefusal(MqttMessage packet) {
        String refusal = super.describeRefusal(packet);
        if (packet instanceof MqttConnAckMessage) {
            return refusal;
        }

        return filter
                + " "
                + refusal
                + (streamType == null
                        ? ""
                        : "; declare it as a durable group of type " + streamType);
    }

    @Override
    public void onRead(long nanoTime) {
        readAt = nanoTime;
    }

    @Override
    public void onAcknowledgement(int type, int packetId, int reasonCode) {
        awaitingRelease.clear(packetId);
        reply(FrameDecoder.PUBCOMP, packetId);
    }

    @Override
    public void onPublish(int qos, int packetId, ByteBuf in, int propertyBytes, int payloadBytes) {
        if (qos == 2) {
            if (awaitingRelease.get(packetId)) {
                acknowledge(qos, packetId);
                return;
            }
            awaitingRelease.set(packetId);
        }
        if (received == 0 && streamType != null && settings.mqtt5()) {
            warnUnlessFromStream(
                    in.toString(in.readerIndex() - propertyBytes, propertyBytes, UTF_8));
        }
        ByteBuf settlement = Unpooled.EMPTY_BUFFER;
        if (behaviour.explicit() && runner == null) {
            settle(in, propertyBytes, replies());
        } else if (behaviour.explicit()) {
            // Kept until the job ends, on the heap so that nothing has to release it.
            settlement = Unpooled.wrappedBuffer(new byte[MAX_SETTLEMENT_BYTES]).clear();
            settle(in, propertyBytes, settlement);
        }
        if (payloadBytes != traffic.size() || !process(qos, packetId, in, settlement)) {
            loop.counters.foreign++;
            replies().writeBytes(settlement);
            acknowledge(qos, packetId);
        }
    }

    /** Returns false for a message that this run did not publish. */
    private boolean process(int qos, int packetId, ByteBuf payload, ByteBuf settlement) {
        int runId = payload.readInt();
        int publisher = payload.readInt();
        int sequence = payload.readInt();
        if (!tracker.isOfThisRun(runId, publisher, sequence)) {
            return false;
        }
        received++;
        long sentAt = payload.readLong();
        Latency.record(loop.latency, readAt - sentAt);
        if (runner != null) {
            runner.add(
                    publisher,
                    sequence,
                    sentAt,
                    () -> {
                        replies().writeBytes(settlement);
                        acknowledge(qos, packetId);
                    });
        } else if (maxDelayNanos == 0) {
            tracker.completed(member, publisher, sequence, sentAt, readAt);
            acknowledge(qos, packetId);
        } else {
            processing.add(() -> {
                tracker.completed(member, publisher, sequence, sentAt, System.nanoTime());
                acknowledge(qos, packetId);
            });
            if (processing.size() == 1) {
                processNext();
            }
        }
        return true;
    }

    private void processNext() {
        loop.executor.schedule(
                () -> {
                    if (channel().isActive()) {
                        processing.remove().run();
                        flushReplies();
                        if (!processing.isEmpty()) {
                            processNext();
                        }
                    }
                },
                ThreadLocalRandom.current().nextLong(maxDelayNanos),
                TimeUnit.NANOSECONDS);
    }

    /** Writes a publish of "done" at QoS 0 to the topic in the delivery's last user property. */
    private void settle(ByteBuf in, int propertyBytes, ByteBuf out) {
        int name = SETTLE_PROPERTY.readableBytes();
        for (int at = in.readerIndex() - 1;
                at - 2 - name >= in.readerIndex() - propertyBytes;
                at--) {
            if (in.getByte(at) == '$'
                    && ByteBufUtil.equals(in, at - 2 - name, SETTLE_PROPERTY, 0, name)) {
                int topicField = 2 + in.getUnsignedShort(at - 2);
                // The topic is short enough for a Remaining Length of one byte.
                out.writeByte(FrameDecoder.PUBLISH)
                        .writeByte(topicField + 1 + DONE.length)
                        .writeBytes(in, at - 2, topicField)
                        .writeByte(0)
                        .writeBytes(DONE);
                return;
            }
        }
        fail(
                "a delivery has no settlement topic; --settle explicit needs MQTT 5 and a durable"
                        + " group of RotaMQ");
    }

    private void acknowledge(int qos, int packetId) {
        if (qos > 0) {
            reply(qos == 1 ? FrameDecoder.PUBACK : FrameDecoder.PUBREC, packetId);
        }
    }

    private void warnUnlessFromStream(String properties) {
        if (!properties.contains("offset")) {
            loop.warnings.add("deliveries carry no stream offset: " + filter + " is a plain group");
        }
    }

    private void subscribe() {
        MqttProperties properties = new MqttProperties();
        if (streamType != null) {
            properties.add(new UserProperty("subscription-type", streamType));
            properties.add(new UserProperty("start", "latest"));
        }
        if (behaviour.explicit()) {
            properties.add(new UserProperty("settle", "explicit"));
        }
        channel()
                .writeAndFlush(
                        MqttMessageBuilders.subscribe()
                                .messageId(1)
                                .addSubscription(MqttQoS.valueOf(traffic.qos()), filter)
                                .properties(properties)
                                .build());
    }
}
