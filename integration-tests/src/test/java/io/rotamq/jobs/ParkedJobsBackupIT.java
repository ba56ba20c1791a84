package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Parked jobs on a real disk, as an operator meets them. */
class ParkedJobsBackupIT {
    private static final String GROUP = "$share/pool/jobs/#";
    private static final int KEYS = 50;

    @TempDir Path directory;

    @Test
    void aRestoredBrokerListsSkipsAndRedrivesJobsThatItsLogNoLongerHas() {
        Path backup = directory.resolve("backup");
        try (ApiBroker api = TestGroup.broker(directory.resolve("original"))) {
            run(api, "groups create pool jobs/# --key topic --retry-delay 1h --max-retry-delay 1h");
            parkThreeJobs(api);
            Cli.output("backup", backup.toString(), "--admin", api.url());
        }
        Path data = directory.resolve("restored");
        Cli.output("restore", backup.toString(), "--data", data.toString());

        try (ApiBroker api = TestGroup.broker(data)) {
            RawClient worker = api.worker("worker", GROUP);
            api.awaitValue("/group/jobs?share=pool&state=failing", "/items/0/behind", 2);
            JsonNode jobs = api.get("/group/jobs?share=pool").path("items");
            assertThat(jobs).hasSize(3).allMatch(job -> job.path("parked").asBoolean());
            String id = jobs.at("/0/id").asString();
            assertThat(run(api, "groups job pool " + id)).contains("bad 0", "no such column");

            run(api, "groups jobs pool --skip " + id);
            finish(worker, "bad 1");
            finish(worker, "bad 2");
            api.call("POST", "/group/dead-letters/redrive?share=pool", "{'all':true}");
            finish(worker, "bad 0");

            api.awaitValue("/group/jobs?share=pool", "/counts/backlog", 0);
        }
    }

    private static void parkThreeJobs(ApiBroker api) {
        RawClient worker = api.worker("worker", GROUP);
        RawClient device = api.client("device");
        for (int i = 0; i < 3; i++) {
            device.publish("jobs/bad", "bad " + i, 1);
        }
        GroupJobsIT.fail(worker, "no such column");
        for (int round = 0; round < 10_000 / KEYS; round++) {
            for (int key = 0; key < KEYS; key++) {
                device.publish("jobs/" + key, "good", 0);
            }
            for (int key = 0; key < KEYS; key++) {
                finish(worker, "good");
            }
        }
        api.awaitValue("/streams/pool", "/messages", 0);
    }

    private static void finish(RawClient worker, String payload) {
        Received job = worker.delivery();
        assertThat(job.text()).isEqualTo(payload);
        worker.acknowledge(job);
    }

    private static String run(ApiBroker api, String line) {
        Cli result = Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), line.split(" "));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}
