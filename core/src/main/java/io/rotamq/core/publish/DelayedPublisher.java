package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.stream.delay.DelayedId;
import io.rotamq.core.stream.delay.DelayedMessage;
import io.rotamq.core.stream.delay.DelayedSink;
import io.rotamq.mqtt.Publish;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends due messages through the publish pipeline as their publishers'. Used by one shard. */
public final class DelayedPublisher implements DelayedSink {
    private static final int MAX_PUBLISHERS = 1_024;
    private static final int MAX_PARTLY_STORED = 16_384;
    private static final long POLL_MILLIS = 100;

    private final PublishPipeline pipeline;
    private final EventLoop loop;
    private final BooleanSupplier knowsAllRoutes;
    private final Function<Publish, BooleanSupplier> isForwarding;

    /** They hold the strategies' cursors. Least recently used first. */
    private final SequencedMap<String, Publisher> publishers = new LinkedHashMap<>();

    /** The messages that some of their streams have, and another has refused. Oldest first. */
    private final SequencedMap<DelayedId, StoredCopies> partlyStored = new LinkedHashMap<>();

    /**
     * @param isForwarding for the latest publish, whether other nodes have yet to confirm it
     */
    public DelayedPublisher(
            PublishPipeline pipeline,
            EventLoop loop,
            BooleanSupplier knowsAllRoutes,
            Function<Publish, BooleanSupplier> isForwarding) {
        this.pipeline = pipeline;
        this.loop = loop;
        this.knowsAllRoutes = knowsAllRoutes;
        this.isForwarding = isForwarding;
    }

    @Override
    public boolean isReady(DelayedMessage delayed, boolean needsSubscriber) {
        return knowsAllRoutes.getAsBoolean()
                && (!needsSubscriber || pipeline.isMatched(delayed.topic().target()))
                && pipeline.wouldFlow(new Message(delayed.toPublish(), publisherOf(delayed), 0, 0));
    }

    @Override
    public void publish(DelayedMessage delayed, boolean streamOnly, Consumer<Outcome> settled) {
        StoredCopies copies =
                Objects.requireNonNullElseGet(partlyStored.remove(delayed.id()), StoredCopies::new);
        Consumer<Outcome> ended =
                outcome -> {
                    if (outcome != Outcome.COMMITTED && !copies.isEmpty()) {
                        remember(delayed.id(), copies);
                    }
                    settled.accept(outcome);
                };
        Publish publish = delayed.toPublish();
        switch (pipeline.release(publish, publisherOf(delayed), streamOnly, copies)) {
            case Refused _ -> ended.accept(Outcome.FAILED);
            case Accepted accepted -> {
                BooleanSupplier forwarding = isForwarding.apply(publish);
                accepted.whenSettled(() -> afterForwarding(forwarding, outcomeOf(accepted), ended));
            }
        }
    }

    /** The next leader must repeat a message that waits here, or later ones would overtake it. */
    private void afterForwarding(
            BooleanSupplier forwarding, Outcome outcome, Consumer<Outcome> ended) {
        if (outcome == Outcome.COMMITTED && forwarding.getAsBoolean()) {
            loop.schedule(
                    loop.now() + POLL_MILLIS, () -> afterForwarding(forwarding, outcome, ended));
        } else {
            ended.accept(outcome);
        }
    }

    /** What is forgotten may be stored twice, as after a change of leader. */
    private void remember(DelayedId id, StoredCopies copies) {
        partlyStored.putLast(id, copies);
        if (partlyStored.size() > MAX_PARTLY_STORED) {
            partlyStored.pollFirstEntry();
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
