package io.rotamq.core.job.deadletter;

import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends dead letters through the publish pipeline or to the default stream, and counts and logs
 * them. Used by one shard.
 */
public final class DeadLetterPublisher implements DeadLetterSink {
    private static final EventType PUBLISHED = EventType.warning("dead_lettered");
    private static final EventType REFUSED = EventType.warning("dead_letter_refused");

    private final Publisher publisher = Publisher.exempt(DeadLetter.CLIENT_ID);
    private final PublishPipeline pipeline;
    private final DeadLetterStore store;
    private final int shard;
    private final Meter meter;

    public DeadLetterPublisher(
            PublishPipeline pipeline, DeadLetterStore store, int shard, Meter meter) {
        this.store = store;
        this.shard = shard;
        this.pipeline = pipeline;
        this.meter = meter;
    }

    @Override
    public void publish(DeadLetter letter, @Nullable TopicName topic, Consumer<Outcome> done) {
        if (topic == null) {
            keep(letter, done);
            return;
        }
        switch (pipeline.publishExcept(letter.subscription(), letter.toPublish(topic), publisher)) {
            case Refused refused -> done.accept(refused(letter, refused.reason()));
            case Accepted accepted ->
                    accepted.whenSettled(() -> settled(letter, topic, accepted, done));
        }
    }

    private void settled(
            DeadLetter letter, TopicName topic, Accepted accepted, Consumer<Outcome> done) {
        if (accepted.hasFailed()) {
            done.accept(refused(letter, Refused.STORE_FAILED.reason()));
        } else if (accepted.matched()) {
            done.accept(published(letter, topic.toString()));
        } else {
            keep(letter, done);
        }
    }

    private void keep(DeadLetter letter, Consumer<Outcome> done) {
        String stream = "stream " + store.name().orElse("");
        store.append(
                letter,
                shard,
                outcome ->
                        done.accept(
                                switch (outcome) {
                                    case PUBLISHED -> published(letter, stream);
                                    case REFUSED ->
                                            refused(
                                                    letter,
                                                    stream
                                                            + " cannot store it now; the job stays"
                                                            + " in its group");
                                    case UNMATCHED -> outcome;
                                }));
    }

    @Override
    public void route(Publish publish, String from, Consumer<Outcome> done) {
        report(pipeline.publish(publish, Publisher.exempt(from)), done);
    }

    @Override
    public void redrive(
            SubscriptionFilter group, Publish original, String from, Consumer<Outcome> done) {
        report(pipeline.publishTo(group, original, new Publisher(from)), done);
    }

    private static void report(@Nullable PublishResult result, Consumer<Outcome> done) {
        switch (result) {
            case null -> done.accept(Outcome.UNMATCHED);
            case Refused _ -> done.accept(Outcome.REFUSED);
            case Accepted accepted ->
                    accepted.whenSettled(() ->
                            done.accept(
                                    accepted.hasFailed() ? Outcome.REFUSED : Outcome.PUBLISHED));
        }
    }

    private Outcome published(DeadLetter letter, String destination) {
        meter.count(Counter.DEAD_LETTERS);
        Failure failure = letter.failure();
        meter.event(
                PUBLISHED,
                LogSubject.of("group", letter.subscription()),
                "to %s after %s attempts (%s), publisher %s, topic %s"
                        .formatted(
                                destination,
                                failure.attempts(),
                                failure.reason().label(),
                                letter.publisher(),
                                letter.original().topic()));
        return Outcome.PUBLISHED;
    }

    private Outcome refused(DeadLetter letter, String reason) {
        meter.event(REFUSED, LogSubject.of("group", letter.subscription()), reason);
        return Outcome.REFUSED;
    }
}
