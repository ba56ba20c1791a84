package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.durablegroup.change.NewDefinition;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A durable group gets another key, filter or number of partitions. */
class GroupChangeTest {
    private static final GroupOptions OPTIONS = StreamWorld.policy(0, 1);
    private static final String NARROW = "$share/billing/orders/a";

    private StreamWorld world = new StreamWorld();

    private void declare(boolean cluster) {
        world = cluster ? new StreamCluster() : world;
        world.declare(ChangingGroup.ownStream(2, OPTIONS));
    }

    private void change(String filter, RoutingKey key, int partitions) {
        ChangingGroup.change(world, filter, key, partitions);
    }

    private GroupDefinition group() {
        return ChangingGroup.group(world.node);
    }

    private StreamClient subscriber(String id, String filter) {
        return ChangingGroup.subscriber(world, id, filter);
    }

    private List<String> streams() {
        return ChangingGroup.streams(world);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void finishesTheEarlierJobsFirstAlsoAfterARestart(boolean cluster) {
        declare(cluster);
        world.publish(2, "a", "b");
        change("orders/#", RoutingKey.BY_TOPIC, 3);
        world.publish(2, "a", "b");
        world.crash();

        StreamClient worker =
                world.worker("w", 32)
                        .work(seen -> seen.payload().equals("b:1") ? Answer.NONE : Answer.ACK);
        world.pass(2_000);
        assertThat(worker.payloads()).containsExactlyInAnyOrder("a:0", "a:1", "b:0", "b:1");

        worker.work();
        world.pass(2_000);
        assertThat(worker.payloads().subList(4, worker.seen.size()))
                .containsExactlyInAnyOrder("a:2", "a:3", "b:2", "b:3");
        assertThat(worker.seen.getLast().property("key")).startsWith("orders/");
        assertThat(worker.isClosed()).isFalse();
        assertThat(streams()).containsExactly("billing-2", "orders-dead");
        assertThat(group().options()).isEqualTo(OPTIONS);
        assertThat(ChangingGroup.stream(world.node).retention().untilAcknowledged()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tellsAWorkerWithTheFormerFilterTheNewOneAndGivesItNothing(boolean cluster) {
        declare(cluster);
        StreamClient offline = world.connect("offline", 1, 3_600);
        offline.subscribe(StreamWorld.GROUP, 1);
        world.pass(500);
        offline.kill();
        world.publish(1, "a", "b");
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        StreamClient early = subscriber("early", NARROW).work();
        world.publish(1, "a", "b");
        assertThat(early.seen).isEmpty();

        StreamClient old = world.worker("old");
        world.pass(2_000);
        assertThat(old.payloads()).containsExactlyInAnyOrder("a:0", "b:0");
        assertThat(old.isClosed()).isTrue();
        assertThat(early.payloads()).containsExactly("a:1");

        world.crash();
        world.publish(1, "a");
        StreamClient again = subscriber("old", StreamWorld.GROUP);
        assertThat(again.granted()).isEqualTo(ReasonCode.TOPIC_FILTER_INVALID);
        assertThat(again.subacks.getLast().details().reasonString()).contains(NARROW);
        StreamClient resumed = world.connect("offline", 1, 3_600);
        world.pass(1_000);
        assertThat(resumed.seen).isEmpty();
        assertThat(resumed.isClosed()).isTrue();
    }

    @Test
    void keepsItsFinishedJobsInTheOldStreamUntilTheyAreThatOld() {
        world.declare(ChangingGroup.ownStream(1, OPTIONS.with(GroupOption.KEEP, 60_000L)));
        world.worker("w");
        world.publish(2, "a");
        change("orders/#", RoutingKey.BY_TOPIC, 1);
        world.publish(1, "a");
        world.pass(3_000);

        assertThat(world.read("orders", 0))
                .extracting(StreamWorld::payload)
                .containsExactly("a:0", "a:1");
        assertThat(world.read("billing-2", 0))
                .extracting(StreamWorld::payload)
                .containsExactly("a:2");
        world.pass(62_000);
        assertThat(world.read("orders", 0)).isEmpty();
    }

    @ParameterizedTest(name = "cluster {0}, first to finish {1}")
    @CsvSource({"false,audit", "false,billing", "true,audit", "true,billing"})
    void aSharedStreamGoesWithTheLastOfItsChangingGroups(boolean cluster, String first) {
        world = cluster ? new StreamCluster() : world;
        GroupDefinition audit = StreamWorld.group("audit", GroupType.SHARED, OPTIONS);
        world.declare(ChangingGroup.ownStream(2, OPTIONS).with(audit));
        world.publish(1, "a");
        change("orders/#", RoutingKey.BY_TOPIC, 1);
        NewDefinition wanted =
                new NewDefinition(audit.filter(), RoutingKey.BY_TOPIC, 1, GroupType.SHARED);
        world.<Catalog>call(
                then -> world.node.streams().changes().begin(audit.group(), wanted, false, then));
        world.publish(1, "a");
        world.crash();

        for (String share : List.of(first, first.equals("audit") ? "billing" : "audit")) {
            assertThat(streams()).contains("orders");
            StreamClient worker = subscriber(share, "$share/" + share + "/orders/#").work();
            world.pass(2_000);
            assertThat(worker.payloads()).containsExactly("a:0", "a:1");
        }
        assertThat(streams()).containsExactly("audit-2", "billing-2", "orders-dead");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsCountsGoOnAndAPurgedLaterJobIsNoPartOfItsBacklog(boolean cluster) {
        declare(cluster);
        world.publish(2, "a");
        change("orders/#", RoutingKey.BY_TOPIC, 1);
        world.publish(3, "a", "b");
        world.purge("billing-2", 0, "orders/b");
        assertThat(status("billing-2").unpurged()).isEqualTo(3);

        world.worker("w");
        world.pass(2_000);
        assertThat(status("billing-2").groups().getFirst().count(GroupCounter.ACKNOWLEDGED))
                .isEqualTo(5);
    }

    private StreamStatus status(String stream) {
        return world.call(then -> world.node.streams().status(stream, then));
    }

    @Test
    void changesBackToAFormerFilter() {
        declare(false);
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        change("orders/#", RoutingKey.BY_TOPIC, 1);
        StreamClient worker = world.worker("w");
        world.publish(1, "a", "b");

        assertThat(worker.payloads()).containsExactly("a:0", "b:0");
        assertThat(group().formerFilters()).containsExactly(StreamWorld.filter("orders/a"));
        assertThat(streams()).containsExactly("billing-3", "orders-dead");
    }

    @Test
    void leavesTheOtherGroupsOfItsStreamAloneAndNeedsNoWorkerWithoutJobs() {
        world.declare(
                ChangingGroup.ownStream(2, OPTIONS)
                        .with(
                                new GroupDefinition(
                                        0,
                                        "audit",
                                        StreamWorld.filter("orders/b"),
                                        GroupType.SHARED,
                                        Position.EARLIEST,
                                        OPTIONS,
                                        false)));
        world.publish(3, "a");
        NewDefinition wanted =
                new NewDefinition(
                        StreamWorld.filter("orders/b"), RoutingKey.BY_TOPIC, 1, GroupType.SHARED);
        world.<Catalog>call(then ->
                world.node
                        .streams()
                        .changes()
                        .begin(
                                new SubscriptionFilter("audit", wanted.filter()),
                                wanted,
                                false,
                                then));
        world.publish(1, "b");
        world.pass(1_000);

        assertThat(world.node.streams().catalog().find("audit-2").orElseThrow().groups())
                .hasSize(1);
        assertThat(subscriber("auditor", "$share/audit/orders/b").work().payloads())
                .containsExactly("b:0");
        assertThat(world.worker("w").payloads())
                .containsExactlyInAnyOrder("a:0", "a:1", "a:2", "b:0");
    }

    @Test
    void keepsItsDeadLettersAndRedrivesThoseThatTheFilterMatches() {
        declare(false);
        world.worker("w", 32).work(_ -> Answer.REJECT);
        world.publish(1, "a", "b");
        world.pass(500);
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        StreamClient worker = subscriber("new", NARROW).work();

        assertThat(letters(DeadLetterRequest.COUNT).counts()).isEqualTo(Map.of(NARROW, 2L));
        assertThatThrownBy(() ->
                        letters(
                                new DeadLetterRequest(
                                        DeadLetterRequest.Action.REDRIVE,
                                        NARROW,
                                        List.of(),
                                        0,
                                        10)))
                .hasMessageContaining(
                        "orders/b, which the group's filter orders/a no longer matches");
        world.pass(500);
        assertThat(worker.payloads()).containsExactly("a:0");
        assertThat(worker.seen.getFirst().property("key")).isEqualTo("orders/a");
        assertThat(letters(DeadLetterRequest.COUNT).counts()).isEqualTo(Map.of(NARROW, 1L));
    }

    @Test
    void runsAJobThatIsRedrivenDuringTheChangeAfterIt() {
        declare(false);
        StreamClient worker =
                world.worker("w", 32)
                        .work(seen -> seen.key().equals("a") ? Answer.REJECT : Answer.NONE);
        world.publish(1, "a", "b");
        change("orders/#", RoutingKey.BY_TOPIC, 1);
        letters(
                new DeadLetterRequest(
                        DeadLetterRequest.Action.REDRIVE, StreamWorld.GROUP, List.of(), 0, 10));
        worker.work();
        world.pass(1_000);

        assertThat(worker.payloads()).hasSize(3).endsWith("a:0");
    }

    private DeadLetterReply letters(DeadLetterRequest request) {
        List<StreamException> refused = new ArrayList<>();
        Optional<DeadLetterReply> reply =
                world.call(then ->
                        world.node
                                .streams()
                                .deadLetters(
                                        "orders-dead",
                                        0,
                                        request,
                                        Callback.of(
                                                done -> then.done(Optional.of(done)),
                                                problem -> {
                                                    refused.add(problem);
                                                    then.done(Optional.empty());
                                                })));
        return reply.orElseThrow(() -> new IllegalStateException(refused.getFirst()));
    }

    @Test
    void refusesWhatWouldDisturbAChangeAndKeepsOptionsThatAreSetMeanwhile() {
        declare(false);
        world.publish(1, "a");
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        GroupDefinition other = StreamWorld.group("other", GroupType.SHARED, OPTIONS);

        assertThatThrownBy(() -> world.change(all -> all.without("billing-2")))
                .hasMessageContaining("collects the later jobs");
        assertThatThrownBy(() -> world.change(all -> all.with(all.get("orders").with(other))))
                .hasMessageContaining("is leaving stream orders");

        SeekRequest replay = SeekRequest.replay(Position.EARLIEST);
        assertThatThrownBy(() ->
                        world.node
                                .streams()
                                .move(
                                        "orders",
                                        group().group(),
                                        null,
                                        replay,
                                        Callback.of(_ -> {}, _ -> {})))
                .hasMessageContaining("is changing");

        GroupOptions next = StreamWorld.policy(0, 7);
        world.change(all ->
                all.with(
                        all.get("orders")
                                .with(StreamWorld.group("billing", GroupType.KEY_SHARED, next))));
        world.worker("w");
        world.pass(1_000);
        assertThat(group().group()).hasToString(NARROW);
        assertThat(group().options()).isEqualTo(next);
        assertThatThrownBy(() -> world.declare(ChangingGroup.ownStream(1, OPTIONS)))
                .hasMessageContaining("whose filter was changed");
    }

    @Test
    void refusesAFilterThatWouldCaptureItsOwnDeadLetters() {
        declare(false);

        assertThatThrownBy(() -> change("#", RoutingKey.BY_TOPIC, 1))
                .hasMessageContaining("dead-letter loop");
        assertThat(streams()).containsExactly("orders", "orders-dead");
    }

    @Test
    void deletesItsLaterAndRetiredStreamsWithTheGroup() {
        world.declare(ChangingGroup.ownStream(1, OPTIONS.with(GroupOption.KEEP, 60_000L)));
        change("orders/#", RoutingKey.BY_TOPIC, 2);
        world.publish(1, "b");
        change("orders/b", RoutingKey.BY_TOPIC, 1);
        world.publish(1, "b");
        change("orders/a", RoutingKey.BY_TOPIC, 1);
        assertThat(streams())
                .containsExactly("billing-2", "billing-3", "billing-4", "orders", "orders-dead");
        world.change(all -> all.without("billing-2"));

        assertThat(streams()).containsExactly("orders-dead");
        StreamClient plain = subscriber("plain", NARROW).work();
        world.publish(1, "a");
        assertThat(plain.payloads()).containsExactly("a:0");
    }

    @Test
    void refusesAnEarlierJobThatANodeCouldNotStoreBeforeTheOthersWentOn() {
        StreamCluster cluster = new StreamCluster();
        world = cluster;
        world.declare(
                ChangingGroup.ownStream(1, OPTIONS)
                        .with(StreamWorld.group("audit", GroupType.SHARED, OPTIONS)));
        cluster.electEverywhere("n1");
        cluster.slots.tellDeposed();
        StreamClient worker = cluster.at("n1").worker("w");
        StreamClient device = cluster.at("n3").connect("device", 1, 0);
        world.pass(500);
        cluster.isolate("n3");
        world.pass(3_000);
        device.publish("orders/a", "a:0", 1, -1);
        world.pass(100);

        NewDefinition wanted =
                new NewDefinition(
                        StreamWorld.filter("orders/#"),
                        RoutingKey.BY_TOPIC,
                        1,
                        GroupType.KEY_SHARED);
        cluster.at("n1")
                .call(then -> {
                    world.node
                            .streams()
                            .changes()
                            .begin(group().group(), wanted, false, Callback.of(_ -> {}, _ -> {}));
                    then.done(true);
                });
        world.pass(1_000);
        assertThat(world.node.streams().changes().awaited(group())).containsExactly("n3");
        assertThat(device.refused).containsExactly("a:0");

        cluster.heal();
        world.await(() -> group().change() == null);
        device.publish("orders/a", "a:0", 1, -1);
        world.pass(2_000);
        assertThat(worker.payloads()).containsExactly("a:0");
    }
}
