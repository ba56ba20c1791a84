package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.durablegroup.change.NewDefinition;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code deduplicate} while a group gets another key and other partitions. */
class RepeatsAcrossChangesTest {
    private static final GroupOptions OPTIONS = StreamWorld.policy(0, 1);
    private static final long WINDOW = GateRig.MINUTE;

    private StreamWorld world = new StreamWorld();

    private void declare(boolean shared) {
        StreamDefinition own =
                ChangingGroup.ownStream(2, OPTIONS)
                        .with(new GateOptions(GateRig.ids(WINDOW), null));
        world.declare(
                shared ? own.with(StreamWorld.group("audit", GroupType.SHARED, OPTIONS)) : own);
    }

    private void change(RoutingKey key, int partitions) {
        NewDefinition wanted =
                new NewDefinition(
                        StreamWorld.filter("orders/#"), key, partitions, GroupType.KEY_SHARED);
        world.<Catalog>call(then ->
                world.node.streams().changes().begin(StreamWorld.group(), wanted, false, then));
    }

    /** Each job is a one-letter device and then its id. */
    private void send(String... jobs) {
        StreamClient device = world.connect("device" + world.now, 1, 0);
        for (String job : jobs) {
            device.publish(
                    "orders/" + job.charAt(0),
                    "{\"id\":%s}%s".formatted(job.substring(1), job),
                    1,
                    -1);
        }
        world.pass(1_000);
        assertThat(device.confirmed).hasSameSizeAs(jobs);
    }

    private static List<String> jobs(StreamClient worker) {
        return worker.payloads().stream()
                .map(each -> each.substring(each.indexOf('}') + 1))
                .toList();
    }

    @ParameterizedTest(name = "cluster {0}, another group stays {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aResendIsOneJobDuringAndAfterTwoChangesAndARestart(boolean cluster, boolean shared) {
        world = cluster ? new StreamCluster() : world;
        declare(shared);
        send("a1", "b1", "c1");
        change(RoutingKey.BY_TOPIC, 3);
        send("a1", "a2", "d1");
        world.crash();
        StreamClient worker = world.worker("w");
        world.pass(2_000);
        send("b1", "a2", "b2");
        change(new RoutingKey.TopicLevel(2), 1);
        world.pass(10_000);
        send("c1", "b2", "c2");

        assertThat(ChangingGroup.stream(world.node).name()).isEqualTo("billing-3");
        assertThat(jobs(worker))
                .containsExactlyInAnyOrder("a1", "b1", "c1", "d1", "a2", "b2", "c2");
    }

    @ParameterizedTest(name = "cluster {0}, another group stays {1}")
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void aResendIsOneJobWhileSeveralChangesWait(boolean cluster, boolean shared) {
        world = cluster ? new StreamCluster() : world;
        declare(shared);
        send("a1");
        change(RoutingKey.BY_TOPIC, 3);
        send("a1", "a2");
        change(new RoutingKey.TopicLevel(2), 1);
        send("a1", "a2", "a3");
        StreamClient worker = world.worker("w");
        world.pass(3_000);
        send("a2", "a3", "a4");

        assertThat(jobs(worker)).containsExactly("a1", "a2", "a3", "a4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOldStreamShowsNoFinishedJobAndIsDeletedAfterTheWindow(boolean cluster) {
        world = cluster ? new StreamCluster() : world;
        declare(false);
        StreamClient worker = world.worker("w");
        send("a1");
        change(RoutingKey.BY_TOPIC, 1);
        world.pass(WINDOW - 5_000);
        send("a1");
        assertThat(jobs(worker)).containsExactly("a1");
        assertThat(new GateRig(world).all(StreamWorld.STREAM)).isEmpty();

        world.pass(6_000);
        send("a1");
        assertThat(jobs(worker)).containsExactly("a1", "a1");

        world.pass(75_000);
        assertThat(world.node.streams().catalog().find(StreamWorld.STREAM)).isEmpty();
    }

    @Test
    void aJobThatIsRedrivenDuringTheChangeIsNoRepeat() {
        declare(false);
        StreamClient worker =
                world.worker("w", 32)
                        .work(seen -> seen.payload().endsWith("a1") ? Answer.REJECT : Answer.NONE);
        send("a1", "b1");
        change(RoutingKey.BY_TOPIC, 1);

        world.pass(500);
        DeadLetterRequest redrive =
                new DeadLetterRequest(
                        DeadLetterRequest.Action.REDRIVE, StreamWorld.GROUP, List.of(), 0, 10);
        world.<DeadLetterReply>call(
                then -> world.node.streams().deadLetters("orders-dead", 0, redrive, then));
        worker.work();
        world.pass(1_000);

        assertThat(jobs(worker)).containsExactlyInAnyOrder("a1", "b1", "a1");
    }
}
