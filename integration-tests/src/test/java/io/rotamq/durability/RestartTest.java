package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the operator finds after a restart; what clients find, the tests of restarts show. */
@Timeout(60)
class RestartTest {
    private static final String GROUP = "$share/g/jobs";
    private static final Duration QUIET = Duration.ofMillis(500);

    @TempDir Path data;
    private TestBroker broker;

    @AfterEach
    void stop() {
        broker.close();
    }

    private void start(String... settings) {
        broker = TestBroker.durable(data, settings);
    }

    private void restart(String... settings) {
        broker.close();
        start(settings);
    }

    private static ConnectPacket lasting(String clientId) {
        return ConnectPacket.v5(clientId).lasting(3_600);
    }

    private RawClient member(ConnectPacket connect) {
        RawClient client = broker.client(connect);
        client.subscribe(GROUP, 2);
        return client;
    }

    @Test
    void rulesThatWereSetWhileRunningOutliveTheProcess() {
        String[] administered = {"admin.enabled=true", "admin.port=0"};
        start(administered);
        try (Admin admin = broker.admin()) {
            admin.rule("g", "*", "\"strategy\":\"sticky\"");
            admin.rule("gone", "*", "\"strategy\":\"sticky\"");
            admin.rule("*", "jobs", "\"backlog\":{\"max-messages\":7}");
            admin.reset("gone", "*");
        }
        member(lasting("a")).leave();
        restart(administered);
        member(lasting("b"));

        try (Admin admin = broker.admin()) {
            // The newer rule leaves the option that it does not name.
            assertThat(admin.group("g", "jobs")).contains("\"max-messages\":7,", "sticky");
            admin.reset("*", "jobs");
            assertThat(admin.group("g", "jobs"))
                    .contains("sticky")
                    .doesNotContain("\"max-messages\":7,");
        }
        restart(administered);
        try (Admin admin = broker.admin()) {
            assertThat(admin.group("g", "jobs")).contains("sticky");
        }
    }

    /** Recovery has to know the rule, or the key of what is under way would be free. */
    @Test
    void aKeyIsHeldAfterARestartUnderARuleThatWasSetWhileRunning() {
        String[] administered = {"admin.enabled=true", "admin.port=0"};
        start(administered);
        try (Admin admin = broker.admin()) {
            admin.rule("g", "*", "\"strategy\":\"key_shared\",\"key\":\"topic\"");
        }
        RawClient holder = member(lasting("a"));
        broker.v5().publish("jobs", "0", 2);
        Received held = holder.delivery();
        member(lasting("b")).leave();
        restart(administered);
        RawClient other = broker.client(lasting("b"));
        RawClient publisher = broker.v5();
        publisher.publish("jobs", "1", 1);
        publisher.publish("jobs", "2", 1);

        assertThat(drain(other)).isEmpty();
        RawClient again = broker.client(lasting("a"));
        Received resent = again.receive();
        assertThat(resent.text()).isEqualTo("0");
        assertThat(resent.packetId()).isEqualTo(held.packetId());
        Set<String> rest = new HashSet<>(drain(again));
        rest.addAll(drain(other));
        assertThat(rest).containsExactlyInAnyOrder("1", "2");
    }

    /** Payloads until nothing comes for a while; acknowledged. */
    private static List<String> drain(RawClient client) {
        List<String> payloads = new ArrayList<>();
        for (Received next; (next = client.poll(QUIET)) != null; ) {
            client.acknowledge(next);
            payloads.add(next.text());
        }
        return payloads;
    }

    @Test
    void aSecondBrokerOnTheSameDataDoesNotStart() {
        start();

        assertThatThrownBy(() -> TestBroker.durable(data))
                .hasMessageContaining("in use by process " + ProcessHandle.current().pid());
    }

    @Test
    void aDirectoryOfSomethingElseIsLeftAlone() throws IOException {
        start();
        Path foreign = Files.createDirectories(data.resolve("other/store"));
        Path file = Files.writeString(foreign.resolve("thesis.txt"), "mine");

        assertThatThrownBy(() -> TestBroker.durable(data.resolve("other")))
                .hasMessageContaining("holds other files and no RotaMQ store");
        try (var files = Files.list(foreign)) {
            assertThat(files).containsExactly(file);
        }
    }
}
