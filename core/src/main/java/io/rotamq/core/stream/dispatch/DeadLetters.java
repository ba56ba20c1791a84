package io.rotamq.core.stream.dispatch;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.retry.DeadLetter;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.SubscriptionCounter;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;

/**
 * Gives records up. A record stays unacknowledged, and holds its key, until its dead letter is
 * committed.
 */
public final class DeadLetters {
    /** The first of the user properties that a dead letter adds to those of the original. */
    public static final String ORIGINAL_STREAM = "original-stream";

    private final SubscriptionContext context;
    private final DeadLetterSink sink;

    DeadLetters(SubscriptionContext context, DeadLetterSink sink) {
        this.context = context;
        this.sink = sink;
    }

    /** Works in a later task, since a session may be in the middle of a call. */
    void giveUp(Delivery delivery, Failure failure) {
        context.loop.execute(() -> load(delivery, failure));
    }

    private void load(Delivery delivery, Failure failure) {
        PartitionDispatcher dispatcher = delivery.dispatcher;
        if (dispatcher.isClosed() || !dispatcher.isRetained(delivery.offset)) {
            dispatcher.finish(delivery);
            return;
        }
        Partition partition = dispatcher.reader.partition;
        partition.recordAt(
                delivery.offset,
                Callback.of(
                        found ->
                                found.filter(record -> record.offset() == delivery.offset)
                                        .ifPresentOrElse(
                                                record ->
                                                        publish(
                                                                delivery,
                                                                letter(partition, record, failure)),
                                                () -> retry(delivery, failure)),
                        problem -> {
                            context.storageFailed(problem);
                            retry(delivery, failure);
                        }));
    }

    private void publish(Delivery delivery, DeadLetter letter) {
        TopicName topic = context.options().retry().deadLetterTopic();
        sink.publish(
                letter,
                topic,
                outcome -> {
                    if (outcome == DeadLetterSink.Outcome.PUBLISHED) {
                        context.count(SubscriptionCounter.DEAD_LETTERED);
                        DispatchTrace.deadLettered(delivery, letter);
                        delivery.dispatcher.finish(delivery);
                    } else if (outcome == DeadLetterSink.Outcome.UNMATCHED && topic == null) {
                        context.drop(
                                SubscriptionCounter.DISCARDED,
                                DropReason.MAX_ATTEMPTS,
                                event -> DispatchTrace.describe(event, delivery));
                        delivery.dispatcher.finish(delivery);
                    } else {
                        retry(delivery, letter.failure());
                    }
                });
    }

    private void retry(Delivery delivery, Failure failure) {
        context.after(PartitionReader.RETRY_MILLIS, () -> load(delivery, failure));
    }

    private DeadLetter letter(Partition partition, StreamRecord record, Failure failure) {
        byte[] properties =
                UserProperties.append(
                        record.properties(),
                        ORIGINAL_STREAM,
                        context.stream(),
                        "original-partition",
                        Integer.toString(partition.index()),
                        "original-offset",
                        Long.toString(record.offset()),
                        Catalog.ORIGINAL_KEY,
                        record.key());
        Publish original =
                new Publish(record.topic(), record.payload(), 1, false, false, 0, -1, properties);
        return new DeadLetter(
                original, record.publisher(), context.definition().group().toString(), failure);
    }
}
