package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What an operator sees of a worker that has received its jobs and does not settle them. */
class UnsettledJobsIT {
    @Test
    void aHangingWorkerShowsItsUnsettledJobs(@TempDir Path data) {
        try (ApiBroker api = TestGroup.broker(data)) {
            TestGroup group = new TestGroup(api, "durable", "shared");
            String filter = group.subscription;
            RawClient worker = api.client(ConnectPacket.v5("hung"));
            worker.subscribe(SubscribePacket.id(1).filter(filter, 1).user("settle", "explicit"));
            group.publish(3, 1);
            List<Received> jobs = worker.receive(3);
            worker.publish(jobs.getFirst().properties().users().getLast().value(), "done", 1);

            api.awaitValue("/client?id=hung", "/in-flight", 2);
            JsonNode client = api.get("/client?id=hung");
            assertThat(api.get("/clients?search=hung").at("/items/0/in-flight").asInt())
                    .isEqualTo(2);
            assertThat(client.path("jobs").valueStream())
                    .allMatch(job ->
                            job.path("group").asString().equals(filter)
                                    && job.path("explicit").asBoolean())
                    .extracting(job -> job.path("offset").asInt())
                    .containsExactly(1, 2);
            assertThat(group.output("clients show hung"))
                    .containsPattern("in-flight +2")
                    .contains("Unsettled jobs:", filter);
        }
    }
}
