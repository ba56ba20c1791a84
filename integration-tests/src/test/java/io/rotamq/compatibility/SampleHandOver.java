package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Writes and reads back jobs that were running when their leader resigned. */
final class SampleHandOver {
    private static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(key -> "handed/" + key).toList();

    private final SampleBroker broker;

    SampleHandOver(SampleBroker broker) {
        this.broker = broker;
    }

    /** Returns the worker, which finishes nothing. */
    RawClient startJobs() throws IOException {
        broker.json("groups create handed handed/# --key=topic --partitions=6");
        broker.json("streams update handed --slots=6");
        RawClient publisher = broker.client("handed-publisher");
        for (String job : List.of("running", "waiting")) {
            KEYS.forEach(key -> assertThat(publisher.publish(key, job, 1).code()).isZero());
        }
        RawClient worker = broker.worker("handed");
        KEYS.forEach(_ -> assertThat(worker.delivery().text()).isEqualTo("running"));
        return worker;
    }

    /** The node must not be that of the worker. */
    void drain(String node, RawClient worker) {
        await().untilAsserted(() -> assertThat(leaders()).contains(node));
        broker.output("cluster drain --delay=0 --no-wait " + node);
        await().untilAsserted(
                        () -> assertThat(leaders()).hasSize(6).doesNotContain(node, "", null));
        worker.ping(); // it is still connected, and got no job again
    }

    /** Consumes the jobs. */
    void assertWhole() throws IOException {
        List<Received> jobs = broker.worker("handed").receive(2 * KEYS.size());
        for (String key : KEYS) {
            assertThat(jobs)
                    .filteredOn(job -> job.topic().equals(key))
                    .map(Received::text)
                    .containsExactly("running", "waiting");
        }
    }

    private List<String> leaders() {
        return broker.json("streams show handed").path("offsets").findValuesAsString("leader");
    }
}
