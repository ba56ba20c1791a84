package io.rotamq.bridge;

import io.rotamq.bridge.local.LocalSession;
import io.rotamq.bridge.relay.Hops;
import io.rotamq.bridge.relay.Relay;
import io.rotamq.bridge.relay.Transfer;
import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.Shard;
import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a bridge: translates topics, counts hops, and accounts for each message that its
 * {@link Relay} finishes. On the bridges' thread.
 */
final class Direction implements Relay.Outcomes {

    /** As the consumer of a dead letter, these say which broker has refused it. */
    static final String REMOTE = "remote";

    static final String LOCAL = "local";

    final Relay relay;

    /** Told of each message that is given up, as it was received. */
    Consumer<Publish> onRefusal = _ -> {};

    private final BridgeContext context;
    private final LocalSession session;
    private final BridgeLog log;
    private final boolean outbound;
    private final long bridgeId;
    private final LogSubject subject;
    private final Tracer tracer;
    private List<TopicMapping> mappings = List.of();
    private int maxHops;
    private boolean closed;

    Direction(
            BridgeContext context,
            LocalSession session,
            BridgeLog log,
            boolean outbound,
            long bridgeId) {
        this.context = context;
        this.session = session;
        this.log = log;
        this.outbound = outbound;
        this.bridgeId = bridgeId;
        this.subject = LogSubject.of("client", session.clientId());
        this.tracer = context.local().node().tracer();
        this.relay = new Relay(context::now, this);
    }

    /** Earlier mappings stay behind the new ones, for the messages that are under way. */
    void configure(List<TopicMapping> next, int hops) {
        mappings = Stream.concat(next.stream(), mappings.stream()).distinct().toList();
        maxHops = hops;
    }

    /** Takes a message from the sending side. */
    void forward(Publish original, Runnable acknowledge) {
        TopicMapping mapping = mappingOf(original.topic());
        TopicName topic =
                mapping == null ? null : from(mapping).translate(original.topic(), to(mapping));
        if (mapping == null || topic == null) {
            relay.reject(
                    new Transfer(original, original, context.now(), acknowledge),
                    mapping == null
                            ? "no entry of topics matches it"
                            : "the prefixes make no valid topic of it");
            return;
        }
        if (!outbound && size(original) > context.maxPacketBytes()) {
            tooLarge(original, acknowledge);
            return;
        }
        Hops hops = Hops.of(original.properties());
        String mark = Hops.mark(bridgeId, outbound, original.topic());
        boolean repeated = hops.contains(mark);
        if (repeated || hops.count() >= maxHops) {
            drop(DropReason.BRIDGE_LOOP, original, !repeated);
            acknowledge.run();
            return;
        }
        Publish message =
                new Publish(
                        topic,
                        original.payload(),
                        Math.min(original.qos(), 1),
                        original.retain(),
                        false,
                        0,
                        original.messageExpiry(),
                        hops.add(mark, original.properties()));
        relay.add(new Transfer(original, message, context.now(), acknowledge));
    }

    /** Without the few bytes of framing, which depend on the MQTT version. */
    private static long size(Publish message) {
        return (long) message.topic().length()
                + message.properties().length
                + message.payload().length;
    }

    private void tooLarge(Publish original, Runnable acknowledge) {
        if (original.qos() == 0) {
            drop(DropReason.TOO_LARGE, original, false);
        } else {
            relay.reject(
                    new Transfer(original, original, context.now(), acknowledge),
                    "its " + size(original) + " bytes exceed limits.max-packet-size");
        }
    }

    /** Null unless one message holds up those behind it. */
    BridgeStatus.@Nullable Blocking blocking() {
        Transfer first = relay.blocking();
        return first == null
                ? null
                : new BridgeStatus.Blocking(
                        outbound ? "out" : "in",
                        first.message().topic().toString(),
                        first.message().payload().length,
                        first.attempts());
    }

    boolean matches(TopicName topic) {
        return mappingOf(topic) != null;
    }

    /** Whether it may carry messages to this topic of the receiving side. */
    boolean publishes(TopicName topic) {
        for (TopicMapping each : mappings) {
            if (each.share() == null && to(each).filter().matches(topic)) {
                return true;
            }
        }
        return false;
    }

    /** What the topic is called on the receiving side; null if it does not cross. */
    @Nullable TopicName translate(TopicName topic) {
        TopicMapping mapping = mappingOf(topic);
        return mapping == null ? null : from(mapping).translate(topic, to(mapping));
    }

    private @Nullable TopicMapping mappingOf(TopicName topic) {
        for (TopicMapping each : mappings) {
            if (from(each).filter().matches(topic)) {
                return each;
            }
        }
        return null;
    }

    private TopicMapping.Side from(TopicMapping mapping) {
        return outbound ? mapping.local() : mapping.remote();
    }

    private TopicMapping.Side to(TopicMapping mapping) {
        return outbound ? mapping.remote() : mapping.local();
    }

    /**
     * @param loss whether to show it as a loss, if it was acknowledged
     */
    void drop(DropReason reason, Publish message, boolean loss) {
        drop(reason, message.topic(), loss && message.qos() > 0);
    }

    void drop(DropReason reason, Object detail, boolean loss) {
        session.onShard(shard -> {
            if (loss) {
                shard.meter().drop(reason, 1, subject, detail);
            } else {
                shard.meter().dropWithoutLoss(reason, 1, subject, detail);
            }
        });
    }

    @Override
    public void delivered(Transfer transfer) {
        Publish original = transfer.original();
        if (original == null) {
            return;
        }
        log.sent += outbound ? 1 : 0;
        log.received += outbound ? 0 : 1;
        if (tracer.isOn()) {
            tracer.event(TraceEvent.Step.BRIDGE)
                    .client(session.clientId())
                    .topic((outbound ? original : transfer.message()).topic())
                    .with(TraceEvent.Field.OPERATION, outbound ? "out" : "in")
                    .with(
                            TraceEvent.Field.DETAIL,
                            (outbound ? transfer.message() : original).topic().toString())
                    .record();
        }
    }

    @Override
    public void expired(Transfer transfer) {
        drop(DropReason.EXPIRED, transfer.message(), false);
    }

    @Override
    public void undeliverable(Transfer transfer, String why, Runnable done) {
        Publish original = transfer.original();
        log.error(
                "a message on %.200s cannot go to %s broker: %s"
                        .formatted(
                                Objects.requireNonNullElse(original, transfer.message()).topic(),
                                outbound ? "the remote" : "this",
                                why));
        if (original == null) {
            done.run();
            return;
        }
        onRefusal.accept(original);
        keep(letter(original, transfer.attempts(), why, Publish.NO_PROPERTIES), done);
    }

    /** Runs the action once the message is a dead letter, or at once if none are stored. */
    void archive(Publish message, String why, byte[] marks, Runnable done) {
        log.error("a message on %.200s is to be deleted: %s".formatted(message.topic(), why));
        if (context.local().node().deadLetterStore().name().isEmpty()) {
            done.run();
            return;
        }
        keep(letter(message, 1, why, marks), done);
    }

    private DeadLetter letter(Publish original, int attempts, String why, byte[] marks) {
        Failure failure =
                new Failure(attempts, FailureReason.REJECTED, outbound ? REMOTE : LOCAL, true, why);
        return new DeadLetter(original, session.clientId(), session.clientId(), failure, marks);
    }

    private void keep(DeadLetter letter, Runnable done) {
        if (!closed) {
            session.onShard(shard ->
                    sink(shard)
                            .publish(
                                    letter,
                                    null,
                                    outcome -> context.execute(() -> kept(letter, outcome, done))));
        }
    }

    private DeadLetterSink sink(Shard shard) {
        return context.local().node().streams().host().deadLetters(shard.index());
    }

    private void kept(DeadLetter letter, DeadLetterSink.Outcome outcome, Runnable done) {
        switch (outcome) {
            case PUBLISHED -> {
                log.deadLetters++;
                if (tracer.isOn()) {
                    letter.trace(tracer).involving(session.clientId()).record();
                }
                done.run();
            }
            case UNMATCHED -> {
                drop(DropReason.NEGATIVE_ACK, letter.original(), true);
                done.run();
            }
            case REFUSED -> context.loop().schedule(() -> keep(letter, done), 1, TimeUnit.SECONDS);
        }
    }

    /** The sender has the unfinished QoS 1 messages, and sends them again. */
    void close() {
        closed = true;
        relay.disconnected(Relay.Blame.NONE, "");
        relay.remove(each -> each.message().qos() == 0)
                .forEach(each -> drop(DropReason.OFFLINE, each.message(), false));
    }
}
