package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The default store of dead letters makes jobs wait when it is full, and drops no letter. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class FullDeadLetterStoreTest {
    private static final long ROOM = 8_000;

    private final StreamWorld world;
    private StreamClient worker;

    FullDeadLetterStoreTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @BeforeEach
    void startWorker() {
        world.node.deadLetterStore().enable(ROOM);
        if (world instanceof StreamCluster cluster) {
            StreamCluster.NAMES.forEach(
                    name -> cluster.at(name).node.deadLetterStore().enable(ROOM));
        }
        world.declare(GroupType.SHARED, 3, GroupOptions.DURABLE);
        worker = world.connect("w", 10, 0);
        worker.explicit = true;
        worker.subscribe(StreamWorld.GROUP, 1);
        world.pass(1_000);
    }

    @Test
    void warnsAndThenHoldsJobsInTheirGroupsUntilLettersAreDecided() {
        int given = 0;
        do {
            giveUp("k" + given++);
        } while (given < 100 && ask(DeadLetterRequest.COUNT).expiring().isEmpty());
        assertThat(letters()).isEqualTo(given).isGreaterThan(5);

        for (int i = 0; i < given; i++) {
            giveUp("k" + i);
        }
        long stored = letters();
        assertThat(stored).isLessThan(2L * given);
        assertThat(world.status().lag()).isEqualTo(2L * given - stored);

        discardAll();
        world.pass(5_000);

        assertThat(letters()).isEqualTo(2L * given - stored);
        assertThat(world.status().lag()).isZero();
        assertThat(world.node.dropped(DropReason.RETENTION)).isZero();
    }

    @Test
    void removesOnlyTheOldLettersThatWereDecided() {
        giveUp("decided");
        discardAll();
        giveUp("undecided");

        world.tick(Duration.ofDays(15).toMillis());
        world.pass(15_000);

        assertThat(world.read(DefaultDeadLetters.NAME, 0))
                .extracting(StreamWorld::payload)
                .containsExactly("undecided:0");
        assertThat(letters()).isOne();
        assertThat(
                        world.<StreamStatus>call(then ->
                                        world.node.streams().status(DefaultDeadLetters.NAME, then))
                                .messages())
                .isOne();
    }

    private void giveUp(String key) {
        world.publish(1, key);
        world.await(() -> !worker.unanswered.isEmpty());
        worker.settle(worker.unanswered.removeFirst(), "dead");
        world.pass(2_100);
    }

    private void discardAll() {
        ask(
                new DeadLetterRequest(
                        DeadLetterRequest.Action.DISCARD, StreamWorld.GROUP, List.of(), 0, 1_000));
    }

    private long letters() {
        return ask(DeadLetterRequest.COUNT).count(StreamWorld.GROUP);
    }

    private DeadLetterReply ask(DeadLetterRequest request) {
        return world.call(then ->
                world.node.streams().deadLetters(DefaultDeadLetters.NAME, 0, request, then));
    }
}
