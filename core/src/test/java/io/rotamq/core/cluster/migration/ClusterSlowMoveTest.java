package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is slow to give sessions away is waited for; one that is silent is not. */
class ClusterSlowMoveTest {
    private static final String PADDING = " ".repeat(300_000);
    private static final int LARGE = 15;

    private final ClusterWorld world =
            new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
    private final List<String> published = new ArrayList<>();

    private ClusterClient client(String node, int number) {
        ClusterClient client = world.box(node).client(number % 2, "c" + number);
        world.settle();
        return client;
    }

    private List<ClusterClient> clients(String node, int count) {
        return IntStream.range(0, count).mapToObj(i -> client(node, i)).toList();
    }

    /** So many sessions on the first node are owed so many messages, each a frame of its own. */
    private void queue(int sessions, int messages) {
        for (ClusterClient client : clients("n1", sessions)) {
            client.subscribe("t", 2);
            world.settle();
            client.drop();
        }
        ClusterClient publisher = client("n1", 100);
        for (int i = 0; i < messages; i++) {
            published.add("m" + i);
            publisher.publish("t", 2, "m" + i + PADDING);
            world.settle();
        }
    }

    private void assertGotAll(ClusterClient client) {
        assertThat(client.news().stream().map(String::strip)).isEqualTo(published);
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aSessionIsWaitedForWhileTheDiskOfItsNodeIsBusy() {
        queue(1, 2);
        world.box("n1").storing = false;
        ClusterClient back = client("n2", 0);
        world.pass(8_000);
        world.box("n1").storing = true;
        world.settle();
        assertGotAll(back);
    }

    @Test
    void aSessionIsKeptForAQuestionThatIsLate() {
        queue(1, 2);
        world.links.jam("n2", "n1");
        ClusterClient back = client("n2", 0);
        world.pass(8_000);
        world.links.release("n2", "n1");
        world.pass(1_000);
        assertGotAll(back);
    }

    @Test
    void aQuestionThatIsLostWithItsStreamIsAskedAgain() {
        queue(1, 2);
        world.links.jam("n2", "n1");
        ClusterClient back = client("n2", 0);
        breakStreams();
        world.links.release("n2", "n1");
        world.pass(2_000);
        assertGotAll(back);
    }

    @Test
    void piecesThatAreLostWithTheirStreamAreSentAgain() {
        queue(1, 5);
        world.links.jam("n1", "n2");
        ClusterClient back = client("n2", 0);
        world.links.trickle("n1", "n2", 1);
        world.pass(3_000);
        breakStreams();
        world.links.release("n1", "n2");
        world.pass(5_000);
        assertGotAll(back);
    }

    private void breakStreams() {
        world.links.cut("n1", "n2");
        world.pass(200);
        world.links.heal("n1", "n2");
    }

    @Test
    void largeSessionsCrossASlowLinkInTurnsAndOnceWhileTheirClientsAreToldToComeAgain() {
        queue(8, LARGE);
        world.links.jam("n1", "n2");
        List<ClusterClient> early = clients("n2", 8);
        assertThat(piecesSent()).as("one session of each shard").isEqualTo(2 * LARGE);
        for (int second = 0; second < 20; second++) {
            world.links.trickle("n1", "n2", 2);
            world.pass(1_000);
        }
        assertThat(early.getLast().connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        world.links.release("n1", "n2");
        world.pass(1_000);
        early.forEach(ClusterClient::drop);
        for (int i = 0; i < early.size(); i++) {
            assertGotAll(early.get(i).received.isEmpty() ? client("n2", i) : early.get(i));
        }
        assertThat(piecesSent()).isEqualTo(6 * LARGE);
    }

    private long piecesSent() {
        return world.links.sent(Frame.Session.class).stream()
                .filter(piece -> !piece.last() && !piece.items().isEmpty())
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5_000})
    void aClientIsRefusedWithinTwoSecondsOfItsNodeFallingSilent(int waited) {
        queue(1, 2);
        world.links.jam("n1", "n2");
        ClusterClient back = client("n2", 0);
        world.pass(waited);
        assertThat(back.connack).isNull();
        world.links.hold("n1", "n2");
        world.pass(2_000);
        assertThat(back.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    }

    @Test
    void aCleanStartWaitsUntilTheOldSessionHasEnded() {
        queue(1, 2);
        world.links.jam("n1", "n2");
        ClusterClient back =
                new ClusterClient(world.box("n2").node, 0, "c0").connect(100, 60, true, null);
        world.pass(2_000);
        assertThat(back.connack).isNull();

        world.links.release("n1", "n2");
        world.pass(100);

        assertThat(back.connack.reasonCode()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(back.connack.sessionPresent()).isFalse();
    }

    @Test
    void aSessionOutlastsAFetchThatIsGivenUp() {
        queue(1, 2);
        world.box("n1").storing = false;
        client("n2", 0).drop();
        world.pass(301_000);
        world.box("n1").storing = true;
        world.pass(2_000);

        ClusterClient back = client("n2", 0);
        world.pass(1_000);

        assertGotAll(back);
    }

    @Test
    void sessionsThatWereUnderWayOrWaitingResumeWhenTheKilledNewOwnerIsBack() {
        queue(6, LARGE);
        world.links.jam("n1", "n2");
        clients("n2", 6);
        ClusterWorld.Box killed = world.box("n2");

        world.kill("n2");
        world.pass(100_000);
        world.links.release("n1", "n2");
        world.restart("n2", killed);
        world.pass(3_000);

        assertThat(world.box("n1").node.sessions()).as("with the publisher's").isEqualTo(7);
        clients("n3", 6).forEach(this::assertGotAll);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aClientThatIsToldToComeAgainMayDoSoAtAnyNode(String node) {
        queue(1, 2);
        world.box("n1").storing = false;
        client("n2", 0);
        world.pass(11_000);
        client(node, 0);
        world.pass(100_000);
        world.box("n1").storing = true;
        world.pass(1_000);
        assertGotAll(client(node, 0));
    }

    @Test
    void aNodeThatHasPromisedTheSessionIsWaitedForThoughTheStreamToItIsDown() {
        queue(1, 2);
        world.box("n1").storing = false;
        ClusterClient back = client("n2", 0);
        world.pass(1_000);
        world.links.cutOneWay("n2", "n1");
        world.pass(5_000);
        world.links.heal("n2", "n1");
        world.box("n1").storing = true;
        world.pass(1_000);
        assertGotAll(back);
    }

    @Test
    void theWillOfTheOldConnectionDoesNotWaitForTheSessionAndARefusedOneLeavesNone() {
        ClusterClient witness = client("n3", 101).subscribe("w", 0);
        connectWithWill("n1");
        world.box("n1").storing = false;
        connectWithWill("n2");
        world.pass(11_000);
        assertThat(witness.news()).containsExactly("n1");
        new ClusterClient(world.box("n3").node, 0, "c0").connect(100, 60, true, null);
        world.pass(5_000);
        world.box("n1").storing = true;
        world.pass(5_000);
        assertThat(witness.news()).isEmpty();
    }

    @Test
    void aClientThatHasWaitedLongHasItsWillInTheRegistryOnceItIsLetIn() {
        ClusterClient witness = client("n3", 101).subscribe("w", 0);
        queue(1, 0);
        world.box("n1").storing = false;
        connectWithWill("n2");
        world.pass(5_000);
        world.box("n1").storing = true;
        world.pass(1_000);
        world.kill("n2");
        world.pass(10_000);
        assertThat(witness.news()).containsExactly("n2");
    }

    private void connectWithWill(String node) {
        Will will =
                new Will(
                        TopicName.of("w"),
                        node.getBytes(StandardCharsets.UTF_8),
                        0,
                        false,
                        0,
                        -1,
                        new byte[0]);
        new ClusterClient(world.box(node).node, 0, "c0").connect(100, 3_600, false, will);
        world.settle();
    }

    @Test
    void sessionsThatWaitForTheirTurnAreNotSentToANodeThatHasGoneOnWithout() {
        queue(6, LARGE);
        world.links.hold("n1", "n2");
        clients("n2", 6);
        world.pass(2_000);
        assertThat(piecesSent()).isLessThan(6 * LARGE);
    }
}
