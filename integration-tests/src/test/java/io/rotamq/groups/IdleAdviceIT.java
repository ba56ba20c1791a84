package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.workers.trial.TrialBrokers;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The advice on idle workers and on scale, under either affinity. */
@Execution(ExecutionMode.CONCURRENT)
class IdleAdviceIT {
    @TempDir private Path directory;

    @Test
    void showNamesTheOptionAndNoStatusChanges() {
        try (ApiBroker api = TestGroup.broker(directory)) {
            TestGroup group = TestGroup.pool(api, "--key topic-level:2");
            // One worker prefetches all jobs behind its first, so none is left for the next.
            api.client(serial("busy")).subscribe(group.subscription, 1);
            group.publish(3, 3);
            group.await("/in-flight", 3);
            api.client(serial("idle")).subscribe(group.subscription, 1);
            assertThat(group.view().path("advice")).isEmpty();

            group.await("/advice/0/kind", "idle_workers");

            assertThat(group.output("groups show NAME"))
                    .containsPattern("advice: In the last 5 minutes, workers were idle for \\d+ s")
                    .contains("rotamq groups set '" + group.subscription + "' --affinity none");
            assertThat(group.problems()).isSubsetOf("stuck_job");
            assertThat(group.cli("status").out()).doesNotContain("affinity");
            assertThat(api.send("GET", "/health/ready", "").body()).startsWith("ready");

            group.output("groups set NAME --affinity none");
            assertThat(group.view().path("advice")).isEmpty();
        }
    }

    @Test
    void onThreeReplicasTheWorkersMayBeOnDifferentNodes() {
        try (TrialBrokers cluster = TrialBrokers.cluster(directory);
                RawClient busy = cluster.broker().client(serial("busy"));
                RawClient idle = cluster.node("n1").broker().client(serial("idle"));
                RawClient publisher = cluster.broker().v5()) {
            String group = cluster.declare("jobs");
            String admin = cluster.broker().admin().url();
            busy.subscribe(group, 1);
            for (int key = 0; key < 8; key++) {
                publisher.publish("jobs/" + key, "", 1);
                busy.delivery();
            }
            idle.subscribe(group, 1);

            ApiBroker.eventually(() ->
                    assertThat(Cli.output("groups", "show", group, "--admin", admin))
                            .contains("workers were idle", "--affinity none"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 40})
    void withoutAffinityEveryKeyWithJobsCouldKeepAWorkerBusy(int keys) {
        try (ApiBroker api = TestGroup.broker(directory)) {
            TestGroup group = TestGroup.pool(api, "--key topic-level:2 --affinity none");
            group.publish(400, keys);
            group.await("/scale/useful-workers", keys);

            api.client(serial("one")).subscribe(group.subscription, 1);
            api.client(serial("two")).subscribe(group.subscription, 1);
            group.await("/in-flight", 2);

            JsonNode view = group.view();
            assertThat(view.at("/scale/useful-workers").asInt()).isEqualTo(keys);
        }
    }

    private static ConnectPacket serial(String clientId) {
        return ConnectPacket.v5(clientId).user("rotamq-concurrency", "1");
    }
}
