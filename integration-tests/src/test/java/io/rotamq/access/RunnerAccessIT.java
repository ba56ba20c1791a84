package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a runner and its operator are told when it may not join its group. */
class RunnerAccessIT {
    private static final String RULES = "security.acl: [{topic: other}]\n";

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, RULES);
    }

    private static RunningWork work(String group) {
        return new RunningWork(broker.port("mqtt"), "--group=" + group, "--", "true");
    }

    @ParameterizedTest
    @CsvSource({"a, a, $share/a/FILTER", "b, $share/b/b/jobs/+, $share/b/b/jobs/+"})
    void theBrokerListsTheRefusalAndTheRuleThatTheRunnerNamesLetsItIn(
            String name, String group, String topic) throws Exception {
        broker.reload(RULES);
        assertThat(broker.run("groups create %s %<s/jobs/+".formatted(name)).status()).isZero();
        try (RunningWork work = work(group)) {
            assertThat(work.exitStatus()).isEqualTo(1);
            assertThat(work.log()).contains("acl add '" + topic + "' --action subscribe --user");
        }
        assertThat(broker.json("clients refusals").toString())
                .contains("no rule allows it: $share/%s/%<s/jobs/+".formatted(name));

        assertThat(
                        broker.run(
                                        "acl add "
                                                + topic.replace("FILTER", "a/jobs/+")
                                                + " --action subscribe")
                                .status())
                .isZero();

        try (RunningWork work = work(group)) {
            work.awaitSubscribed();
        }
    }

    @Test
    void theAuthorizationServiceDecidesOnAGroupThatIsGivenByName() throws Exception {
        try (HookService service = new HookService()) {
            broker.reload(RULES + "security.http.authorize.url: " + service.url());
            assertThat(broker.run("groups create hooked hooked/#").status()).isZero();
            service.answer(_ -> HookService.Response.result("deny"));
            try (RunningWork work = work("hooked")) {
                assertThat(work.exitStatus()).isEqualTo(1);
                assertThat(work.log()).contains("may not subscribe");
            }

            service.answer(200, "not JSON");
            try (RunningWork work = work("hooked")) {
                work.awaitLog("the authorization service is unavailable");
                service.answer(_ -> HookService.Response.result("allow"));
                work.awaitSubscribed();
            }
        }
    }
}
