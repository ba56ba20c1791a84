package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleBroker.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Writes and reads back parked jobs and a dead letter, with the errors of their attempts. */
final class SampleJobs {
    /** The file with the id and the times that the release showed for the failing job. */
    static final String FAILING_JOB = "failing-job";

    private static final List<String> PARKED = List.of("failing", "second", "third");
    private static final String READING = "{\"device\":\"pump\"}";

    /** One more than a job's history keeps. */
    private static final int ATTEMPTS = 6;

    private static final int FINISHED_BEFORE_PARKING = 10_000;
    private static final int KEYS = 100;

    private final SampleBroker broker;
    private final Path directory;
    private final RawClient publisher;

    SampleJobs(SampleBroker broker, Path directory) throws IOException {
        this.broker = broker;
        this.directory = directory;
        this.publisher = broker.client("jobs-publisher");
    }

    /** Writes a backup archive, and the data directory of a broker that is killed. */
    static List<String> write(Path directory) throws IOException {
        try (CliProcess process = CliProcess.broker(directory, List.of(), "--data=data")) {
            SampleBroker broker = SampleBroker.open(process);
            SampleJobs jobs = new SampleJobs(broker, directory);
            jobs.fillDeadLetter();
            jobs.fillParked();
            broker.downloadBackup(directory);
        }
        RecordingClock.save(directory);
        return List.of("data", SampleBroker.ARCHIVE, FAILING_JOB, RecordingClock.FILE);
    }

    static void assertWhole(Path directory, String data) throws IOException {
        try (CliProcess process =
                CliProcess.broker(directory, RecordingClock.wrapper(directory), "--data=" + data)) {
            SampleJobs jobs = new SampleJobs(SampleBroker.open(process), directory);
            jobs.assertParked();
            jobs.assertDeadLetter();
        }
    }

    /** Rejects the worker's next job; the result is a value of {@code rotamq-settle}. */
    static void reject(RawClient worker, String result, String error) {
        worker.send(
                AckPacket.puback(worker.delivery().packetId())
                        .code(0x80)
                        .user("rotamq-settle", result)
                        .user("rotamq-error", error));
    }

    /** Ends when the stream has removed its own copies of the parked jobs. */
    void fillParked() throws IOException {
        broker.json("groups create parked parked/# --key=topic --partitions=1 --retry-for=forever");
        RawClient worker = broker.worker("parked");
        for (String job : PARKED) {
            publisher.publish(PublishPacket.of("parked/ü", job).qos(1, 1).user("k", "v"));
        }
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            reject(worker, attempt < ATTEMPTS ? "retry" : "retry 24h", "error " + attempt);
        }
        for (int finished = 0; finished < FINISHED_BEFORE_PARKING; finished += KEYS) {
            for (int key = 0; key < KEYS; key++) {
                publisher.publish("parked/" + key, "", 0);
            }
            worker.receive(KEYS);
        }
        await().until(() -> broker.json("streams show parked").required("messages").asInt() == 0);
        worker.leave();
        Files.write(directory.resolve(FAILING_JOB), idAndTimes(failingJob()));
    }

    /** Holds however long after the recording. Consumes the jobs. */
    void assertParked() throws IOException {
        await().untilAsserted(() ->
                assertThat(unfinished().findValuesAsString("state"))
                        .containsExactly("failing", "waiting", "waiting"));
        assertThat(unfinished()).allMatch(job -> job.required("parked").asBoolean());
        assertThat(option("parked", "retry-for")).isEqualTo("forever");
        JsonNode job = failingJob();
        assertThat(idAndTimes(job)).isEqualTo(Files.readAllLines(directory.resolve(FAILING_JOB)));
        assertThat(job.path("publisher").asString()).isEqualTo("jobs-publisher");
        assertHistory(job, "parked-worker", "1", "3", "4", "5", "6");

        broker.json("groups jobs parked --retry=all");
        publisher.publish(PublishPacket.of("parked/ü", "new").qos(1, 1).user("k", "v"));

        List<Received> jobs = broker.worker("parked").receive(PARKED.size() + 1);
        assertThat(jobs).map(Received::text).containsExactly("failing", "second", "third", "new");
        assertThat(jobs).map(Received::topic).containsOnly("parked/ü");
        jobs.forEach(each -> assertProperty(each, "k", "v"));
        assertProperty(jobs.getFirst(), "attempt", String.valueOf(ATTEMPTS + 1));
        await().untilAsserted(() -> assertThat(unfinished()).isEmpty());
    }

    private void fillDeadLetter() throws IOException {
        broker.json(
                "groups create limited limited/# --key=json:device --max-attempts=2"
                        + " --max-rate=500/s --max-running=7");
        RawClient worker = broker.worker("limited");
        publisher.publish("limited/dead", READING, 1);
        reject(worker, "retry", "error 1");
        reject(worker, "retry", "error 2");
        await().untilAsserted(() -> assertThat(broker.deadLetters("limited")).hasSize(1));
        worker.leave();
    }

    /** Holds until the dead letter's retention ends. */
    private void assertDeadLetter() throws IOException {
        assertThat(option("limited", "max-rate")).isEqualTo("500/s");
        assertThat(option("limited", "max-running")).isEqualTo("7");
        JsonNode letters = broker.deadLetters("limited");
        assertThat(letters).hasSize(1);
        assertHistory(letters.get(0), "limited-worker", "1", "2");
        String id = letters.requiredAt("/0/job-id").asString();

        RawClient worker = broker.worker("limited");
        publisher.publish("limited/next", READING, 1);
        Received next = worker.receive();
        assertProperty(next, "key", "pump");
        assertProperty(next, "after-dead-letter", id);

        broker.json("groups dead-letters limited --redrive=all");
        Received redriven = worker.receive();
        assertThat(redriven.topic()).isEqualTo("limited/dead");
        assertThat(redriven.text()).isEqualTo(READING);
        assertProperty(redriven, "job-id", id);
    }

    private JsonNode unfinished() {
        return broker.json("groups jobs parked").required("items");
    }

    private JsonNode failingJob() {
        return broker.json("groups job parked " + unfinished().requiredAt("/0/id").asString());
    }

    private String option(String group, String name) {
        return broker.json("groups show " + group).requiredAt("/settings/" + name).asString();
    }

    private static List<String> idAndTimes(JsonNode job) {
        return Stream.concat(
                        Stream.of("id", "time", "failing-since").map(job::required),
                        job.required("history").findValues("time").stream())
                .map(JsonNode::asString)
                .toList();
    }

    private static void assertHistory(JsonNode job, String worker, String... attempts) {
        JsonNode history = job.required("history");
        assertThat(history.findValuesAsString("attempt")).containsExactly(attempts);
        assertThat(history.findValuesAsString("error"))
                .isEqualTo(Stream.of(attempts).map(attempt -> "error " + attempt).toList());
        assertThat(history.findValuesAsString("worker")).containsOnly(worker);
        assertThat(history.findValuesAsString("reason")).containsOnly("rejected");
    }

    private static void assertProperty(Received job, String name, String value) {
        assertThat(job.properties().users()).contains(new Props.Pair(name, value));
    }
}
