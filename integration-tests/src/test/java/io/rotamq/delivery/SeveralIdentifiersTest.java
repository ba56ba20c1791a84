package io.rotamq.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** By default no PUBLISH has several subscription identifiers, which some clients cannot take. */
class SeveralIdentifiersTest {
    @AutoClose private static final TestBroker broker = TestBroker.start();

    private static void subscribe(RawClient client, String filter, int identifier) {
        client.subscribe(SubscribePacket.id(1).filter(filter, 1).identifier(identifier));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachSubscriptionWithAnIdentifierGetsItsOwnCopy(long second) {
        RawClient client = broker.v5();
        subscribe(client, second + "/#", 1);
        subscribe(client, second + "/alarm", (int) second);

        broker.v5().publish(second + "/alarm", "fire", 1);

        assertThat(client.receive(2))
                .extracting(Received::identifiers)
                .containsExactlyInAnyOrder(List.of(1L), List.of(second));
        client.expectNothingFrom(broker.v5());
    }

    @Test
    void subscriptionsWithOneIdentifierBetweenThemShareACopy() {
        RawClient client = broker.v5();
        subscribe(client, "plant/#", 7);
        client.subscribe("plant/alarm", 1);

        broker.v5().publish("plant/alarm", "fire", 1);

        assertThat(client.receive().identifiers()).containsExactly(7L);
        client.expectNothingFrom(broker.v5());
    }
}
