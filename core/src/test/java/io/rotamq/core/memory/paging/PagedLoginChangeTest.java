package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Alice has paged messages on "private", which an authorization service allowed her, and on "open",
 * which a rule allows everyone. Then her session changes its user.
 */
class PagedLoginChangeTest {
    private static final int COUNT = 100;

    private final ClusterWorld world =
            new ClusterWorld(1, 2, PagingRig.group(StrategyName.KEY_SHARED, Set.of()), true);
    private ClusterClient alice;

    private static final class RuleAndService implements Authorizer {
        @Override
        public Decision publish(Identity client, TopicName topic) {
            return Decision.ALLOWED;
        }

        @Override
        public Decision subscribe(Identity client, TopicFilter filter) {
            return filter.toString().equals("open") ? Decision.ALLOWED : Decision.ASK;
        }

        @Override
        public boolean asksService() {
            return true;
        }

        @Override
        public void ask(Identity client, AccessRequest request, Consumer<Answer> then) {
            then.accept(new Answer(Decision.ALLOWED, 60_000, false));
        }
    }

    @BeforeEach
    void fallBehind() {
        world.paging = PagingRig.PAGING;
        world.authorizer = new RuleAndService();
        List.of("n1", "n2").forEach(world::start);
        world.pass(1_100);
        // Only a session without a user can be resumed by another.
        alice = connect("n1", "");
        for (String topic : List.of("open", "private")) {
            alice.subscribe(topic, 1);
            world.pass(100);
        }
        assertThat(alice.answers()).containsExactly("SUBACK 1", "SUBACK 1");
        ClusterClient publisher =
                new ClusterClient(world.box("n1").node, 1, "publisher").connect(100, 0);
        world.settle();
        for (String payload : payloads("open", "private")) {
            publisher.publish(payload.substring(0, payload.indexOf(' ')), 1, payload);
            world.settle();
        }
    }

    private static List<String> payloads(String... topics) {
        return List.of(topics).stream()
                .flatMap(topic -> IntStream.range(0, COUNT).mapToObj(i -> topic + " " + i))
                .toList();
    }

    private ClusterClient connect(String node, String user) {
        ClusterClient client = new ClusterClient(world.box(node).node, 0, "device").stuck();
        client.username = user.isEmpty() ? null : user;
        client.connect(1, 3_600);
        world.pass(500);
        return client;
    }

    private void restart(String node) {
        ClusterWorld.Box before = world.box(node);
        assertThat(before.node.pageBudget().messages()).isGreaterThan(COUNT);
        world.kill(node);
        world.pass(4_000);
        world.restart(node, before);
        world.pass(3_000);
    }

    private List<String> drain(String node, String user) {
        ClusterClient client = connect(node, user);
        client.unstuck();
        world.pass(500);
        return client.news().stream().map(text -> text.replace("!", "")).toList();
    }

    private void assertBobGetsOnlyOpenMessagesAt(String node) {
        assertThat(drain(node, "bob")).isEqualTo(payloads("open"));
        assertThat(world.box(node).dropped(DropReason.NOT_AUTHORIZED)).isEqualTo(COUNT);
    }

    @Test
    void theRevocationOutlastsARestart() {
        connect("n1", "bob");
        restart("n1");

        assertBobGetsOnlyOpenMessagesAt("n1");
    }

    @Test
    void theRevocationFollowsTheSessionToAnotherNode() {
        connect("n1", "bob");

        assertBobGetsOnlyOpenMessagesAt("n2");
    }

    @Test
    void theRevocationCoversPagesThatAreStillOnThePreviousNode() {
        connect("n2", "bob");
        restart("n2");

        assertBobGetsOnlyOpenMessagesAt("n2");
    }

    @Test
    void theSameUserKeepsEverythingEvenAfterUnsubscribing() {
        alice.unsubscribe("private");
        world.settle();
        restart("n1");

        assertThat(drain("n2", "")).isEqualTo(payloads("open", "private"));
    }
}
