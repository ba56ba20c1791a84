package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A report is due only after a minute. {@code LongJobsTest} has the rule on a simulated clock. */
@Tag("full")
class LongJobReportsIT {
    @Test
    void everyShippedWorkerReportsOnALongJobInAGroupWithoutATimeout(@TempDir Path directory)
            throws IOException {
        HttpServer endpoint =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        endpoint.createContext("/", _ -> {});
        endpoint.start();
        URI url = URI.create("http://127.0.0.1:" + endpoint.getAddress().getPort());
        List<Child> workers = new ArrayList<>();
        try (TrialBrokers brokers = TrialBrokers.standalone(directory)) {
            for (ShippedWorker worker : ShippedWorker.values()) {
                String filter = brokers.declare(worker.name());
                brokers.broker().v5().publish(worker + "/d1", "job", 1);
                var assignment =
                        new WorkerProgram.Assignment(brokers.ports(0), filter, url, directory);
                workers.add(
                        new Child(worker.command(assignment), directory.resolve(worker + ".log")));
            }

            for (ShippedWorker worker : ShippedWorker.values()) {
                JsonNode member =
                        await().atMost(Duration.ofMinutes(3))
                                .pollInterval(Duration.ofSeconds(1))
                                .until(
                                        () -> member(brokers, worker),
                                        each ->
                                                each.path("longest-running-seconds").asDouble(0)
                                                        > 63);
                assertThat(member.required("silent-seconds").asDouble()).as("%s", worker).isZero();
            }
        } finally {
            workers.forEach(Child::kill);
            endpoint.stop(0);
        }
    }

    private static JsonNode member(TrialBrokers brokers, ShippedWorker worker) throws IOException {
        String query = "?share=workers&filter=" + worker + "/%23";
        try (InputStream in =
                URI.create(brokers.adminUrl() + "/api/v1/group" + query).toURL().openStream()) {
            return JsonMapper.shared().readTree(in).at("/members/0");
        }
    }
}
