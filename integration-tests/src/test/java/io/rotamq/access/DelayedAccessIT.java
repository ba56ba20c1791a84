package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.access.HookService.Response;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A delayed publish is judged by its target. The service allows subscriptions, "yes/" and
 * "$delayed/1/".
 */
class DelayedAccessIT {
    private static final Set<String> ASKED = ConcurrentHashMap.newKeySet();

    @AutoClose private static HookService service;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        service = new HookService();
        service.answer(request -> {
            String topic = request.field("topic");
            ASKED.add(topic);
            boolean allowed =
                    topic.endsWith("#")
                            || topic.startsWith("$delayed/1/")
                            || topic.startsWith("yes/");
            return Response.result(allowed ? "allow" : "deny");
        });
        broker = new ConfiguredBroker(directory, "security.http.authorize.url: " + service.url());
    }

    private static int publish(RawClient client, String topic) {
        return client.publish(topic, topic, 1).code();
    }

    @Test
    void judgesTheTargetAndNotTheDelayedTopic() {
        RawClient client = broker.client(ConnectPacket.v5("judged"));

        assertThat(publish(client, "$delayed/600/yes/a")).isZero();
        assertThat(publish(client, "$delayed/1/no/a")).isEqualTo(0x87);
        assertThat(publish(client, "$delayed/soon/yes/a")).isEqualTo(0x90);
        assertThat(ASKED).contains("yes/a", "no/a").noneMatch(topic -> topic.matches("\\$.*/a"));
        assertThat(broker.run("explain --topic $delayed/1/no/a --publisher judged").out())
                .contains("would be refused");
    }

    @Test
    void judgesAWillAlike() {
        WillMessage allowed = WillMessage.of("$delayed/600/yes/w", "gone");
        WillMessage denied = WillMessage.of("$delayed/1/no/w", "gone");

        assertThat(broker.login(ConnectPacket.v5("allowed").will(allowed))).isZero();
        assertThat(broker.login(ConnectPacket.v5("denied").will(denied))).isEqualTo(0x87);
    }

    @Test
    void aDeliveryAtOnceAndADelayEachNeedTheirOwnPermission() {
        RawClient subscriber = broker.client(ConnectPacket.v5("subscriber"));
        subscriber.subscribe("$delayed/+/+/direct/#", 1);
        RawClient client = broker.client(ConnectPacket.v5("publisher"));

        assertThat(publish(client, "$delayed/600/no/direct")).isEqualTo(0x87);
        assertThat(publish(client, "$delayed/600/yes/direct")).isZero();
        assertThat(publish(client, "$delayed/1/no/direct")).isZero();

        assertThat(subscriber.receive().topic()).isEqualTo("$delayed/1/no/direct");
        assertThat(broker.json("delayed list --topic +/direct").findValuesAsString("topic"))
                .containsExactly("yes/direct");
    }
}
