package io.rotamq.core.publish;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.retry.DeadLetter;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;

/** Sends dead letters through the publish pipeline, and counts and logs them. Used by one shard. */
public final class DeadLetterPublisher implements DeadLetterSink {
    private static final EventType PUBLISHED = EventType.warning("dead_lettered");
    private static final EventType REFUSED = EventType.warning("dead_letter_refused");

    private final Publisher publisher = new Publisher(DeadLetter.CLIENT_ID);
    private final PublishPipeline pipeline;
    private final Meter meter;

    public DeadLetterPublisher(PublishPipeline pipeline, Meter meter) {
        this.pipeline = pipeline;
        this.meter = meter;
    }

    @Override
    public void publish(DeadLetter letter, TopicName topic, Consumer<Outcome> done) {
        switch (pipeline.publishExcept(letter.subscription(), letter.toPublish(topic), publisher)) {
            case Refused refused -> done.accept(refused(letter, refused));
            case Accepted accepted ->
                    accepted.whenSettled(() -> done.accept(outcome(letter, topic, accepted)));
        }
    }

    @Override
    public void redrive(
            SubscriptionFilter group, Publish original, String from, Consumer<Outcome> done) {
        switch (pipeline.publishTo(group, original, new Publisher(from))) {
            case null -> done.accept(Outcome.UNMATCHED);
            case Refused _ -> done.accept(Outcome.REFUSED);
            case Accepted accepted ->
                    accepted.whenSettled(
                            () ->
                                    done.accept(
                                            accepted.hasFailed()
                                                    ? Outcome.REFUSED
                                                    : Outcome.PUBLISHED));
        }
    }

    private Outcome outcome(DeadLetter letter, TopicName topic, Accepted accepted) {
        if (accepted.hasFailed()) {
            return refused(letter, Refused.STORE_FAILED);
        }
        if (!accepted.matched()) {
            return Outcome.UNMATCHED;
        }
        meter.count(Counter.DEAD_LETTERS);
        Failure failure = letter.failure();
        meter.event(
                PUBLISHED,
                LogSubject.of("group", letter.subscription()),
                "to %s after %s attempts (%s), publisher %s, topic %s"
                        .formatted(
                                topic,
                                failure.attempts(),
                                failure.reason().label(),
                                letter.publisher(),
                                letter.original().topic()));
        return Outcome.PUBLISHED;
    }

    private Outcome refused(DeadLetter letter, Refused refused) {
        meter.event(REFUSED, LogSubject.of("group", letter.subscription()), refused.reason());
        return Outcome.REFUSED;
    }
}
