package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StreamRedeliveryTest {
    private final StreamWorld world = new StreamWorld();

    @Test
    void aRejectedMessageHoldsOnlyItsKeyAndBacksOff() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a =
                world.worker("a", 10)
                        .work(seen ->
                                seen.payload().equals("k:2") && seen.attempt() < 5
                                        ? Answer.REJECT
                                        : Answer.ACK);
        world.publish(5, "k", "other");
        world.pass(2_000);

        assertThat(a.seen)
                .filteredOn(seen -> seen.key().equals("k"))
                .extracting(seen -> seen.sequence() + "@" + seen.time())
                .containsExactly(
                        "0@0", "1@0", "2@0", "2@100", "2@300", "2@700", "2@1500", "3@1500",
                        "4@1500");
        assertThat(a.seen)
                .filteredOn(seen -> seen.key().equals("other"))
                .hasSize(5)
                .allMatch(seen -> seen.time() == 0);
        assertThat(world.deadLetters()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void onlyThePoisonMessageBecomesADeadLetter(GroupType type) {
        world.declare(type, 1);
        StreamClient a =
                world.worker("a", 4)
                        .work(seen -> seen.sequence() == 2 ? Answer.REJECT : Answer.ACK);
        world.publish(10, "k");
        world.pass(3_000);
        world.crash();

        assertThat(a.seen).hasSize(14);
        assertThat(world.status().lag()).isZero();
        assertThat(world.deadLetters()).extracting(StreamWorld::payload).containsExactly("k:2");
        assertThat(UserProperties.decode(world.deadLetters().getFirst().properties()))
                .extracting(each -> each.name() + "=" + each.value())
                .contains(
                        "original-stream=orders",
                        "original-offset=2",
                        "original-key=k",
                        "original-topic=orders/k",
                        "dead-letter-subscription=" + StreamWorld.GROUP,
                        "dead-letter-reason=rejected",
                        "dead-letter-attempts=5");
    }

    @Test
    void aNegativeAcknowledgementDiscardsByDefault() {
        world.declare(GroupType.SHARED, 1, GroupOptions.DEFAULTS);
        StreamClient a = world.worker("a", 4).work(_ -> Answer.REJECT);
        world.publish(3, "k");
        world.pass(1_000);

        assertThat(a.seen).hasSize(3);
        assertThat(world.node.dropped(DropReason.NEGATIVE_ACK)).isEqualTo(3);
    }

    @Test
    void aLateAcknowledgementOfAJobThatWasSentAgainIsIgnored() {
        world.declare(GroupType.KEY_SHARED, 1);
        StreamClient a =
                world.worker("a", 10)
                        .work(seen -> seen.payload().equals("k:0") ? Answer.NONE : Answer.ACK);
        world.publish(2, "k", "other");
        world.pass(5_500);
        a.answer(a.unanswered.getFirst(), true);

        assertThat(world.status().count(GroupCounter.LATE_ACKS)).isEqualTo(1);
        assertThat(a.payloads()).doesNotContain("k:1");
        assertThat(a.work().payloads())
                .filteredOn(each -> each.startsWith("k"))
                .containsExactly("k:0", "k:0", "k:1");
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "KEY_SHARED", "SHARED"})
    void theWorkOfASilentWorkerMoves(GroupType type) {
        world.declare(type, 1);
        StreamClient silent = world.worker("a", 10);
        StreamClient b = world.worker("b");
        world.publish(2, StreamWorld.keys(20));
        world.pass(5_500);

        assertThat(silent.isClosed()).isEqualTo(type != GroupType.SHARED);
        assertThat(b.payloads()).hasSize(40).doesNotHaveDuplicates();
    }

    @Test
    void messagesThatTimeOutEverywhereAreDeadLetteredOnce() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(1_000, 3));
        world.publish(100, "k");
        StreamClient[] workers = new StreamClient[12];
        for (int second = 0; second < 300 && world.status().lag() > 0; second++) {
            Arrays.setAll(
                    workers,
                    i ->
                            workers[i] == null || workers[i].isClosed()
                                    ? world.worker("c" + i, 32)
                                    : workers[i]);
            world.pass(1_000);
        }

        assertThat(world.deadLetters())
                .extracting(StreamWorld::payload)
                .hasSize(100)
                .doesNotHaveDuplicates();
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void attemptsSurviveRestartsAndSparePrefetchedMessages() {
        world.declare(GroupType.FAILOVER, 1, StreamWorld.policy(0, 3));
        world.publish(20, "k");
        for (int attempt = 1; attempt <= 3; attempt++) {
            StreamClient a =
                    world.worker("a", 20)
                            .work(seen -> seen.sequence() < 13 ? Answer.ACK : Answer.NONE);
            world.pass(1_000); // the back-off survives too
            assertThat(a.unanswered.getFirst().attempt()).isEqualTo(attempt);
            a.kill();
            world.pass(300);
            if (attempt < 3) {
                world.crash();
            }
        }
        StreamClient last = world.worker("a", 20);
        assertThat(last.payloads()).as("a last attempt runs alone").containsExactly("k:13");
        last.kill();

        assertThat(world.deadLetters()).extracting(StreamWorld::payload).containsExactly("k:13");
        assertThat(world.worker("a").seen)
                .extracting(Seen::sequence)
                .containsExactly(14, 15, 16, 17, 18, 19);
    }

    @Test
    void aMessageStaysUntilItsDeadLetterIsStored() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(0, 1));
        world.publish(1, "k");
        MemoryLog letters =
                world.logs.get(
                        world.node
                                .streams()
                                .catalog()
                                .find("orders-dead")
                                .orElseThrow()
                                .logName(0));
        letters.fail("no space");
        world.worker("a", 1).work(_ -> Answer.REJECT);
        world.pass(3_000);
        assertThat(world.status().lag()).isEqualTo(1);

        letters.recover();
        world.pass(1_100);

        assertThat(world.status().lag()).isZero();
        assertThat(world.deadLetters()).hasSize(1);
    }

    @Test
    void deadLettersGoBackOnceAndOnlyToTheirGroup() {
        world.declare(
                StreamWorld.stream(
                        2,
                        Retention.FOREVER,
                        StreamWorld.group("billing", GroupType.SHARED, StreamWorld.policy(0, 1)),
                        StreamWorld.group("audit", GroupType.SHARED, StreamWorld.policy(0, 1))));
        StreamClient audit = world.connect("audit", 10, 0).work(_ -> Answer.REJECT);
        audit.subscribe("$share/audit/orders/#", 1);
        StreamClient billing = world.worker("a", 10).work(_ -> Answer.REJECT);
        world.publish(3, "k");
        billing.work().seen.clear();

        assertThat(Redrives.run(world, 2).count(StreamWorld.group().toString()))
                .as("of this subscription")
                .isEqualTo(1);
        Redrives.run(world, 100);
        world.crash();

        assertThat(Redrives.run(world, 100).decided()).isEmpty();
        assertThat(billing.payloads()).containsExactly("k:0", "k:1", "k:2");
        assertThat(UserProperties.decode(billing.seen.getFirst().publish().properties()))
                .extracting(UserProperty::name)
                .containsExactly(
                        "stream",
                        "partition",
                        "offset",
                        "key",
                        "job-id",
                        "redriven",
                        "attempt",
                        "stream-id");
        assertThat(audit.seen).hasSize(3);
    }

    @Test
    void afterACrashOnlyTheUnacknowledgedMessagesReturn() {
        world.declare(GroupType.SHARED, 1, StreamWorld.policy(0, 0));
        world.worker("a", 32).work(seen -> seen.sequence() % 3 == 0 ? Answer.REJECT : Answer.ACK);
        world.publish(10_000, "k");
        world.pass(200);
        world.crash();

        assertThat(world.worker("a").seen)
                .hasSize(3_334)
                .allMatch(seen -> seen.sequence() % 3 == 0 && seen.offset() == seen.sequence());
    }
}
