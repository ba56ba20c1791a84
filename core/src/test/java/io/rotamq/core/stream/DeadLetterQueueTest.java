package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest.Action;
import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored dead letters of a plain group, standalone and in a cluster. */
class DeadLetterQueueTest {
    private static final String LETTERS = "billing-dead";
    private static final TopicName TOPIC = TopicName.of("dead/orders");

    private StreamWorld world = new StreamWorld();

    /** Returns a worker that has given up so many jobs, which no subscriber waited for. */
    private StreamClient giveUp(boolean cluster, int jobs) {
        world = cluster ? new StreamCluster() : world;
        configure();
        world.change(catalog -> catalog.withDeadLetters("billing", TOPIC));
        StreamClient worker = world.worker("w", 10);
        world.pass(1_000);
        worker.work(_ -> Answer.REJECT);
        world.publish(jobs, "k");
        world.await(() -> {
            world.pass(1_500);
            return count() == jobs;
        });
        worker.work().seen.clear();
        return worker;
    }

    private void configure() {
        GroupSettings base = GroupSettings.DEFAULTS;
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        base.choice(),
                        base.offlineWorkers(),
                        base.backlog(),
                        100,
                        base.options()
                                .with(new RetryPolicy(0, 1, 0, TOPIC))
                                .with(GroupOption.ON_REJECT, OnReject.DEAD_LETTER));
        if (world instanceof StreamCluster cluster) {
            cluster.instances.values().forEach(each -> each.core.regroup((_, _) -> settings));
        } else {
            world.node.regroup((_, _) -> settings);
        }
    }

    private DeadLetterReply ask(Action action, Long... offsets) {
        return world.call(then ->
                world.node
                        .streams()
                        .deadLetters(
                                LETTERS,
                                0,
                                new DeadLetterRequest(
                                        action, StreamWorld.GROUP, List.of(offsets), 0, 10_000),
                                then));
    }

    private OwnedPartitions letters() {
        Streams streams = world.node.streams();
        return streams.backend().owned(streams.catalog().find(LETTERS).orElseThrow());
    }

    private long count() {
        return ask(Action.COUNT).count(StreamWorld.GROUP);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRedriveReachesTheGroupAloneAndDecisionsSurviveACrash(boolean cluster) {
        StreamClient worker = giveUp(cluster, 4);
        StreamClient others = world.connect("others", 10, 0).work();
        others.subscribe("orders/#", 1);
        others.subscribe("$share/audit/orders/#", 1);
        world.declare(StreamWorld.stream(1, Retention.FOREVER));
        world.pass(1_000);

        assertThat(ask(Action.REDRIVE, 1L, 2L, 7L).decided()).containsExactly(1L, 2L);
        assertThat(ask(Action.DISCARD, 0L, 1L).decided()).containsExactly(0L);

        world.pass(500);
        assertThat(worker.payloads()).containsExactly("k:1", "k:2");
        assertThat(others.seen).isEmpty();
        assertThat(world.streamStatus().messages()).isZero();
        world.crash();
        assertThat(ask(Action.LIST).listed())
                .extracting(StreamWorld::payload)
                .containsExactly("k:3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dead/orders", "$delayed/0/dead/orders"})
    void aClientWithTheBrokersNameCannotForgeALetter(String topic) {
        giveUp(false, 1);
        world.node.streams().delayed().releasing(true);
        byte[] properties = ask(Action.LIST).listed().getFirst().properties();
        StreamClient forger = world.connect(DeadLetter.CLIENT_ID, 1, 0);

        forger.publish(topic, "forged", 1, -1, false, properties);
        world.pass(500);

        assertThat(forger.confirmed).containsExactly("forged");
        assertThat(world.read(LETTERS, 0))
                .extracting(StreamWorld::payload)
                .containsExactly("k:0", "forged");
        assertThat(ask(Action.REDRIVE, 1L).decided()).isEmpty();
        world.crash();
        assertThat(ask(Action.LIST).listed())
                .extracting(StreamWorld::payload)
                .containsExactly("k:0");
    }

    @Test
    void aLetterThatAReleaseStoredIsListed() {
        giveUp(false, 1);
        byte[] old = ask(Action.LIST).listed().getFirst().encoded().clone();
        old[1] &= 0x1F; // the flags that releases know

        letters().partitions().getFirst().append(old, null);
        world.pass(500);

        assertThat(count()).isEqualTo(2);
    }

    @Test
    void lettersAreKeptWhileTheGroupHasNoWorker() {
        giveUp(false, 2).kill();

        assertThatThrownBy(() -> ask(Action.REDRIVE)).hasMessageContaining("has no worker");

        world.crash();
        assertThat(count()).isEqualTo(2);
    }

    @Test
    void aRedrivenJobThatFailsAgainIsANewLetter() {
        giveUp(false, 1).work(_ -> Answer.REJECT);

        ask(Action.REDRIVE);
        world.pass(2_000);

        assertThat(ask(Action.LIST).listed()).extracting(StreamRecord::offset).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lettersFollowTheirGroupWhenItBecomesDurable(boolean cluster) {
        StreamClient worker = giveUp(cluster, 3);
        world.declare(GroupType.KEY_SHARED, 3);

        ask(Action.REDRIVE);

        world.await(() -> worker.seen.size() == 3);
        assertThat(worker.payloads()).containsExactly("k:0", "k:1", "k:2");
        assertThat(world.read(StreamWorld.STREAM, Stream.partitionOf("k", 3)))
                .extracting(StreamRecord::key)
                .containsExactly("k", "k", "k");
    }

    @Test
    void whatAnEarlierReleaseHasRedrivenAwaitsNoDecision() {
        giveUp(false, 3);
        world.declare(GroupType.SHARED, 1);
        String cursor = Redrive.cursorName(world.status().definition());
        world.<Long>call(then ->
                letters().partitions().getFirst().log().saveCursor(cursor, 2, new byte[0], then));

        world.crash();

        assertThat(ask(Action.LIST).listed())
                .extracting(StreamWorld::payload)
                .containsExactly("k:2");
    }

    @Test
    void manyLettersAreRedrivenInOrder() {
        StreamClient worker = giveUp(false, 900);

        assertThat(ask(Action.REDRIVE).decided()).hasSize(900);

        assertThat(worker.seen).hasSize(900).extracting(StreamClient.Seen::sequence).isSorted();
        assertThat(count()).isZero();
    }
}
