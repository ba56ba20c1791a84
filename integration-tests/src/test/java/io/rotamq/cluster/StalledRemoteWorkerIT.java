package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Workers of groups that are away or take nothing, on other nodes than what they should take. */
@ExtendWith(SharedCluster.class)
class StalledRemoteWorkerIT {
    private static final int MESSAGES = 30 * Integer.getInteger("cluster.percent", 10);

    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();

    @BeforeAll
    static void use(ThreeNodes shared) {
        nodes = shared;
    }

    /** A worker that was there and left, whose session goes on. */
    private void away(BrokerNode node, String share, String clientId, int seconds) {
        RawClient client = node.client(ConnectPacket.v5(clientId).lasting(seconds));
        client.subscribe(crew.filter(share), 1);
        client.leave();
    }

    private Consumer stuck(BrokerNode node, String share) {
        ConnectPacket narrow = ConnectPacket.v5(Fresh.id()).with(Property.RECEIVE_MAXIMUM, 1);
        Consumer stuck = crew.member(node, share, narrow);
        stuck.stick();
        return stuck;
    }

    @Test
    @DisplayName("who is away gets nothing, who is stuck what fits its window, QoS 0 everything")
    void passesOverWhoCannotTake() {
        Consumer present = crew.member(nodes.n1, "g");
        String away = Fresh.id();
        away(nodes.n3, "g", away, 3_600);
        Consumer stuck = stuck(nodes.n2, "g");
        nodes.n1.awaitMembers("g", crew.topic, 2);
        Feed light = crew.feed(nodes.n1, "light", 0);
        light.publish(MESSAGES);
        eachOnce(light.sent(), present, stuck);
        assertThat(stuck.count()).isEqualTo(MESSAGES / 2);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(MESSAGES);
        List<String> all = Stream.concat(light.sent().stream(), feed.sent().stream()).toList();
        eachOnce(all, present, stuck);
        assertThat(stuck.count()).isEqualTo(MESSAGES / 2 + 1);
        Consumer back = crew.take(nodes.n3.client(ConnectPacket.v5(away).lasting(3_600)));
        eachOnce(List.of(), back);
    }

    @Test
    @DisplayName("what a stuck member elsewhere could not take waits for whoever can")
    void keepsWhatNobodyCanTake() {
        Consumer stuck = stuck(nodes.n2, "g");
        nodes.n1.awaitMembers("g", crew.topic, 1);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(Math.min(MESSAGES, 900)); // above 1,000 publishers are slowed
        assertThat(stuck.count()).isLessThanOrEqualTo(1);
        Consumer late = crew.member(nodes.n3, "g");
        eachOnce(feed.sent(), stuck, late);
    }

    @Test
    @Tag("C10")
    @DisplayName("a stuck member elsewhere slows nobody down")
    void isNotSlowedByWhoIsStuck() {
        Consumer present = crew.member(nodes.n3, "g");
        Consumer stuck = crew.member(nodes.n2, "g");
        stuck.stick();
        nodes.n1.awaitMembers("g", crew.topic, 2);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(2_000, () -> feed.count() < 2 * MESSAGES);
        eachOnce(feed.sent(), present, stuck);
        assertThat(stuck.count()).isLessThanOrEqualTo(100);
        assertThat(feed.p99(0).toMillis()).isLessThan(Integer.getInteger("cluster.soon", 10_000));
    }

    @Test
    @DisplayName("with keep the share of a member that is away waits at its node, and no longer")
    void keepsTheShareOfAWorkerElsewhere() {
        String share = "keep" + crew.topic;
        nodes.all().forEach(n -> n.admin().rule(share, "*", "\"offline-members\":\"keep\""));
        Consumer present = crew.member(nodes.n1, share);
        String away = Fresh.id();
        away(nodes.n2, share, away, 3_600);
        String ending = Fresh.id();
        away(nodes.n3, share, ending, 4);
        nodes.n1.awaitTurns(share, crew.topic, 3);
        Feed feed = crew.feed(nodes.n1, "p");
        feed.publish(MESSAGES);
        Consumer back = crew.take(nodes.n2.client(ConnectPacket.v5(away).lasting(3_600)));
        eachOnce(feed.sent(), present, back);
        assertThat(back.count()).isGreaterThanOrEqualTo(MESSAGES / 3);
        assertThat(present.count()).isGreaterThanOrEqualTo(MESSAGES / 3);
    }
}
