package io.rotamq.core.stream.dispatch;

import io.rotamq.core.retry.DeadLetter;
import io.rotamq.core.retry.FailureReason;
import io.rotamq.core.trace.EventBuilder;
import io.rotamq.core.trace.TraceEvent.Field;
import io.rotamq.core.trace.TraceEvent.Step;
import io.rotamq.core.trace.Tracer;
import io.rotamq.mqtt.topic.TopicName;

/**
 * Records a durable subscription's steps in traces. Sends and acknowledgements are the session's.
 */
final class DispatchTrace {
    private DispatchTrace() {}

    static void chose(
            PartitionDispatcher dispatcher, long offset, TopicName topic, StreamConsumer to) {
        SubscriptionContext context = dispatcher.context;
        Tracer tracer = context.loop.meter().tracer();
        if (!tracer.watches(topic, to.clientId())) {
            return;
        }
        describe(tracer.event(Step.CHOOSE), dispatcher, offset, to)
                .topic(topic)
                .with(Field.STRATEGY, context.definition().type())
                .record();
        if (to.node() != null) {
            describe(tracer.event(Step.FORWARD), dispatcher, offset, to)
                    .topic(topic)
                    .with(Field.PEER, to.node())
                    .record();
        }
    }

    /** A disconnect is recorded by the session. */
    static void failed(Delivery delivery, FailureReason reason) {
        if (reason != FailureReason.DISCONNECTED) {
            returned(delivery, reason.label());
        }
    }

    static void returned(Delivery delivery, String reason) {
        Tracer tracer = delivery.dispatcher.context.loop.meter().tracer();
        if (tracer.isOn()) {
            describe(tracer.event(Step.RETURN), delivery).with(Field.REASON, reason).record();
        }
    }

    static void deadLettered(Delivery delivery, DeadLetter letter) {
        Tracer tracer = delivery.dispatcher.context.loop.meter().tracer();
        if (tracer.isOn()) {
            describe(letter.trace(tracer), delivery).record();
        }
    }

    static EventBuilder describe(EventBuilder event, Delivery delivery) {
        return describe(event, delivery.dispatcher, delivery.offset, delivery.consumer.consumer);
    }

    private static EventBuilder describe(
            EventBuilder event,
            PartitionDispatcher dispatcher,
            long offset,
            StreamConsumer consumer) {
        SubscriptionContext context = dispatcher.context;
        return event.position(context.stream(), dispatcher.reader.partition.index(), offset)
                .group(context.definition().group().toString())
                .client(consumer.clientId());
    }
}
