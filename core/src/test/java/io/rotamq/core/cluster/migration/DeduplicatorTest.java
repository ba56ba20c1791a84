package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move fails and leaves a copy behind, which forwards to the node of a later move. */
class DeduplicatorTest {
    private static Message message(long identity) {
        Publish publish =
                new Publish(
                        TopicName.of("t"),
                        new byte[0],
                        1,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        return new Message(publish, new Publisher("p"), identity, identity, 0);
    }

    private static Deduplicator resumed(SessionSnapshot.History history) {
        Deduplicator next = new Deduplicator(0);
        next.resume(history);
        return next;
    }

    @ParameterizedTest
    @ValueSource(longs = {Deduplicator.MEMORY, 10 * Deduplicator.MEMORY})
    void aMessageBetweenTwoSnapshotsIsAGapUnlessItWasRecorded(long age) {
        Deduplicator owner = new Deduplicator(0);
        owner.expire(age, Deduplicator.MEMORY);
        owner.admitsDirect(message(1));
        long failed = owner.past(List.of()).gap();
        assertThat(resumed(owner.past(List.of())).hasNoGapSince(failed)).isTrue();

        owner.admitsDirect(message(2));

        assertThat(resumed(owner.past(List.of())).hasNoGapSince(failed)).isFalse();
    }
}
