package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code security.filter-deliveries}, a wide subscription never yields a denied topic. */
@Timeout(120)
class DeliveryFilterTest {
    private static final String PUBLIC = "{topic: 'public/#'}";
    private static final String OWN = "{topic: '%u/#'}, " + PUBLIC;

    @ParameterizedTest
    @ValueSource(strings = {"reload", "restart"})
    void queuedAndLiveMessagesFollowTheCurrentRules(String change, @TempDir Path directory)
            throws Exception {
        try (SecuredBroker broker =
                new SecuredBroker(directory, OWN, "security.filter-deliveries=true")) {
            RawClient north = broker.client("north", ConnectPacket.v5("w").lasting(600));
            north.subscribe("#", 1);
            assertThat(north.trySubscribe(SubscribePacket.id(9).filter("$share/g/#", 1)).code())
                    .isEqualTo(0x87);
            publish(broker, "south/a", "north/a");
            assertThat(north.delivery().topic()).isEqualTo("north/a");
            north.leave();
            publish(broker, "south/queued", "north/queued", "public/queued");

            if (change.equals("reload")) {
                broker.reload(PUBLIC);
            } else {
                broker.restart(PUBLIC);
            }
            RawClient resumed = broker.client("north", ConnectPacket.v5("w").lasting(600));
            publish(broker, "north/live", "public/live");

            assertThat(resumed.receive(2))
                    .map(Received::topic)
                    .containsExactly("public/queued", "public/live");
        }
    }

    @Test
    void aSlashInTheClientIdDoesNotEvadeTheDenialOfADollarTopic(@TempDir Path directory)
            throws Exception {
        String acl = "{topic: '$x/%c/secret', permission: deny}, {topic: '$x/#'}";
        try (SecuredBroker broker = new SecuredBroker(directory, acl)) {
            RawClient client = broker.client("north", ConnectPacket.v5("a/b"));

            assertThat(client.publish("$x/a/b/secret", "x", 1).code()).isEqualTo(0x87);
        }
    }

    private static void publish(SecuredBroker broker, String... topics) {
        RawClient admin = broker.admin();
        for (String topic : topics) {
            admin.publish(topic, "x", 1);
        }
    }
}
