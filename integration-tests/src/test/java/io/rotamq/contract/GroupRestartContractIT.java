package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.persistent;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The part of the contract that needs brokers of its own. */
class GroupRestartContractIT {
    private static final String FILE_RULE =
            "sharing.rules: [{share: mailer, max-attempts: 5, ack-timeout: 30s, dead-letter-topic:"
                    + " dead/mail}]";

    @TempDir Path directory;

    @Test
    void aRestartCostsNoAttemptAndKeepsAPause() throws IOException {
        try (Deployment brokers = Deployment.standalone(directory, "")) {
            assertRestartChangesNothing(brokers);
        }
    }

    @Test
    @Tag("full")
    void aRestartOfAllNodesCostsNoAttemptAndKeepsAPause() throws IOException {
        try (Deployment brokers = Deployment.threeNodes(directory)) {
            assertRestartChangesNothing(brokers);
        }
    }

    private static void assertRestartChangesNothing(Deployment brokers) {
        Map<TestGroup, ConnectPacket> groups = new LinkedHashMap<>();
        Stream.of(GroupType.values())
                .filter(type -> type.isInThisRun(brokers))
                .forEach(type -> groups.put(new TestGroup(brokers, type), persistent()));
        groups.forEach((group, connect) -> {
            group.create("max-attempts", 1);
            RawClient member = group.member(0, connect);
            group.publish("running");
            member.delivery();
        });

        brokers.restart();

        groups.forEach((group, connect) -> {
            group.watchDeadLetters();
            assertThat(group.member(0, connect).receive().text())
                    .as("%s", group)
                    .isEqualTo("running");
            group.assertDeadLetters();
            group.paused(true);
            group.publish("waiting");
        });

        brokers.restart();

        groups.forEach((group, connect) -> {
            RawClient member = group.member(0, connect);
            Await.silence(Duration.ofMillis(100), member);
            group.paused(false);
            assertThat(member.receive().text()).as("%s", group).isEqualTo("waiting");
        });
    }

    @Test
    void aRuntimeRuleKeepsTheOptionsOfTheFilesRuleOverARestart() throws IOException {
        try (Deployment brokers = Deployment.standalone(directory, FILE_RULE)) {
            brokers.node(0).client(persistent()).subscribe("$share/mailer/mail", 1);

            brokers.call(
                    0,
                    "PATCH",
                    "/api/v1/sharing/rules",
                    Map.of("share", "mailer", "strategy", "least_inflight"));

            assertThat(mailer(brokers)).containsExactly("least_inflight", "5", "30s", "dead/mail");
            brokers.restart();
            assertThat(mailer(brokers)).containsExactly("least_inflight", "5", "30s", "dead/mail");
        }
    }

    @Test
    void changingAnOlderRuleBringsNoneOfItsOverriddenOptionsBack() throws IOException {
        try (Deployment brokers = Deployment.standalone(directory, FILE_RULE)) {
            brokers.node(0).client(persistent()).subscribe("$share/mailer/mail", 1);
            brokers.call(
                    0,
                    "PATCH",
                    "/api/v1/sharing/rules",
                    Map.of("share", "mailer", "max-attempts", 6, "ack-timeout", "6s"));
            brokers.call(
                    0,
                    "PATCH",
                    "/api/v1/sharing/rules",
                    Map.of(
                            "share",
                            "mailer",
                            "filter",
                            "mail",
                            "max-attempts",
                            7,
                            "strategy",
                            "sticky"));
            brokers.call(
                    0,
                    "PATCH",
                    "/api/v1/sharing/rules",
                    Map.of("share", "m*", "ack-timeout", "8s"));

            brokers.call(
                    0,
                    "PATCH",
                    "/api/v1/sharing/rules",
                    Map.of("share", "mailer", "strategy", "random"));

            assertThat(mailer(brokers)).containsExactly("random", "7", "8s", "dead/mail");
            brokers.restart();
            assertThat(mailer(brokers)).containsExactly("random", "7", "8s", "dead/mail");
        }
    }

    private static Stream<String> mailer(Deployment brokers) {
        JsonNode options =
                brokers.call(0, "GET", "/api/v1/group?share=mailer&filter=mail", null)
                        .path("settings");
        return Stream.of("strategy", "max-attempts", "ack-timeout", "dead-letter-topic")
                .map(key -> options.path(key).asString());
    }
}
