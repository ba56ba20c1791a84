package io.rotamq.core.publish;

import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.core.stream.delay.DelayedMessage;
import io.rotamq.core.stream.delay.DelayedSink;
import io.rotamq.mqtt.Internal;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Sends due messages through the publish pipeline as their publishers'. Used by one shard. */
@Internal
public final class DelayedPublisher implements DelayedSink {
    private static final int MAX_PUBLISHERS = 1_024;

    private final PublishPipeline pipeline;
    private final BooleanSupplier knowsAllRoutes;

    /** They hold the strategies' cursors. Least recently used first. */
    private final SequencedMap<String, Publisher> publishers = new LinkedHashMap<>();

    public DelayedPublisher(PublishPipeline pipeline, BooleanSupplier knowsAllRoutes) {
        this.pipeline = pipeline;
        this.knowsAllRoutes = knowsAllRoutes;
    }

    @Override
    public boolean isReady(DelayedMessage delayed, boolean needsSubscriber) {
        return knowsAllRoutes.getAsBoolean()
                && (!needsSubscriber || pipeline.isMatched(delayed.topic().target()))
                && pipeline.wouldFlow(new Message(delayed.toPublish(), publisherOf(delayed), 0, 0));
    }

    @Override
    public void publish(DelayedMessage delayed, boolean streamOnly, Consumer<Outcome> settled) {
        PublishResult result =
                streamOnly
                        ? pipeline.publishToStream(delayed.toPublish(), publisherOf(delayed))
                        : pipeline.publish(delayed.toPublish(), publisherOf(delayed));
        switch (result) {
            case Refused _ -> settled.accept(Outcome.FAILED);
            case Accepted accepted ->
                    accepted.whenSettled(() -> settled.accept(outcomeOf(accepted)));
        }
    }

    private static Outcome outcomeOf(Accepted accepted) {
        if (!accepted.hasFailed()) {
            return Outcome.COMMITTED;
        }
        return accepted.hasFailedOnlyInStream() ? Outcome.STREAM_FAILED : Outcome.FAILED;
    }

    private Publisher publisherOf(DelayedMessage delayed) {
        String clientId = delayed.record().publisher();
        boolean exempt = delayed.record().isExempt();
        Publisher publisher = publishers.get(clientId);
        if (publisher == null || publisher.isExempt() != exempt) {
            publisher = exempt ? Publisher.exempt(clientId) : new Publisher(clientId);
        }
        publishers.putLast(clientId, publisher);
        if (publishers.size() > MAX_PUBLISHERS) {
            publishers.pollFirstEntry();
        }
        return publisher;
    }
}
