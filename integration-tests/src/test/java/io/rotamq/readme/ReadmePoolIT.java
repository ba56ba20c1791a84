package io.rotamq.readme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.rotamq.manual.Page;
import io.rotamq.manual.Sandbox;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.workers.trial.PoolEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the README's pool while its processes are stopped and killed in a seeded order. Every job is
 * done in the order of its device, unless it fails by itself: then it is a dead letter.
 */
@Timeout(600)
@Execution(CONCURRENT)
class ReadmePoolIT {
    private static final boolean FULL = Boolean.getBoolean("rotamq.full");
    private static final int ROUNDS = FULL ? 3 : 1;
    private static final List<String> TOPICS = List.of("jobs/a", "jobs/b", "jobs/c");
    private static final int BATCH = 10;
    private static final String TO_LEDGER = " >> done";
    private static final Pattern MESSAGE = Pattern.compile("(?m)^-q 1 -t (\\S+) -l (.+)$");

    private final List<Part> parts = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private Sandbox sandbox;
    private BiPredicate<String, Integer> isBad = (_, _) -> false;
    private int publishedPerTopic;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** A process that is started again and again. */
    private final class Part {
        final String name;
        final String command;
        final String readyText;
        Child process;

        Part(String name, String command, String readyText) {
            this.name = name;
            this.command = command;
            this.readyText = readyText;
            parts.add(this);
        }

        void start() throws IOException {
            if (process == null) {
                process = sandbox.start(name, command);
            }
        }

        /** Fails if it has exited by itself. */
        void awaitReady() {
            process.await(name, () -> process.isAlive() && process.output().contains(readyText));
        }
    }

    private record Fault(Part part, String signal) {
        void inject() {
            part.awaitReady();
            // Only the process itself: a killed runner's commands go on.
            part.process.signal(signal);
            part.process.awaitStatus(Wait.LIMIT);
            part.process = null;
        }

        @Override
        public String toString() {
            return signal + " " + part.name;
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, FULL ? 4 : 1);
    }

    @BeforeEach
    void createThePool() throws IOException {
        sandbox = new Sandbox(directory);
        // This test needs only a JDK, so Paho sends what the README gives to mosquitto_pub.
        sandbox.install("mosquitto_pub", "while read -r line; do echo \"$* $line\"; done");
        Files.createFile(directory.resolve("done"));
        Part broker = new Part("broker", readme("^\\./rotamq start.*"), " ready: ");
        addFaults(broker, broker);
        startAll(new Random(0));
        String created = sandbox.run(readme("^\\./rotamq groups create .*"));
        assertThat(broker.process.output() + created).doesNotContainIgnoringCase("warn");
    }

    @AfterEach
    void killAll() {
        sandbox.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aCommandDoesEveryJobInOrder(long seed) throws IOException {
        addRunners(readme("^\\./rotamq work .*") + TO_LEDGER, 3);

        workThroughFaults(seed);

        assertEveryJobHasEnded();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aWebServiceDoesEveryGoodJobInOrderAndOnlyBadOnesAreDeadLetters(long seed)
            throws IOException {
        String port = String.valueOf(FreePort.take());
        String service =
                Sandbox.quote(
                        Commands.java(
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                Commands.classPath(),
                                PoolEndpoint.class.getName(),
                                port));
        Part endpoint = new Part("endpoint", service + TO_LEDGER, PoolEndpoint.READY);
        addFaults(endpoint, endpoint);
        isBad = PoolEndpoint::isBad;
        String option = readme("--http [^`]+").replaceFirst("(?<=:)\\d+", port);
        addRunners(readme("^\\./rotamq work --group \\S+ ") + option, 2);

        workThroughFaults(seed);

        assertEveryJobHasEnded();
    }

    private static String readme(String regex) throws IOException {
        return Page.read("README.md").find(regex);
    }

    private void addRunners(String command, int count) {
        List<Part> runners =
                IntStream.range(0, count)
                        .mapToObj(i -> new Part("runner" + i, command, "working on"))
                        .toList();
        addFaults(runners.getFirst(), runners.getLast());
    }

    private void addFaults(Part stopped, Part killed) {
        faults.add(new Fault(stopped, "TERM"));
        faults.add(new Fault(killed, "KILL"));
    }

    /** A fault comes while jobs run, or while the process of an earlier one is still down. */
    private void workThroughFaults(long seed) throws IOException {
        Random random = new Random(seed);
        publish();
        resume(random);
        for (int round = 0; round < ROUNDS; round++) {
            Collections.shuffle(faults, random);
            System.out.println("seed " + seed + " in " + directory + ": " + faults);
            for (Fault fault : faults) {
                if (random.nextBoolean() || fault.part().process == null) {
                    resume(random);
                }
                fault.inject();
            }
        }
        startAll(random);
        await("every job to end", () -> lag() == 0);
    }

    private void resume(Random random) throws IOException {
        startAll(random);
        int before = done().size();
        await(
                "the work to resume",
                () -> {
                    if (lag() <= TOPICS.size()) {
                        publish();
                    }
                    return done().size() > before;
                });
    }

    private void startAll(Random random) throws IOException {
        Collections.shuffle(parts, random);
        for (Part part : parts) {
            part.start();
        }
        parts.forEach(Part::awaitReady);
    }

    private void await(String what, Wait.Condition condition) {
        Wait.until(
                what + "; the logs are in " + directory,
                () -> {
                    parts.forEach(Part::awaitReady);
                    return condition.holds();
                });
    }

    /** The first batch is the README's; later ones continue its numbers. */
    private void publish() {
        String address = "tcp://127.0.0.1:" + sandbox.mqttPort();
        try (MqttClient device = new MqttClient(address, "device", new MemoryPersistence())) {
            String line = readme("^for .*seq " + BATCH + " .*mosquitto_pub .*");
            String next = "seq " + (publishedPerTopic + 1) + " " + (publishedPerTopic + BATCH);
            String calls =
                    sandbox.run(publishedPerTopic == 0 ? line : line.replace("seq " + BATCH, next));
            List<MatchResult> messages = MESSAGE.matcher(calls).results().toList();
            assertThat(messages).as(calls).hasSize(BATCH * TOPICS.size());
            // Paho frees a place in its window only some time after a publish has returned.
            MqttConnectOptions options = new MqttConnectOptions();
            options.setMaxInflight(messages.size());
            device.connect(options);
            for (MatchResult message : messages) {
                device.publish(message.group(1), message.group(2).getBytes(UTF_8), 1, false);
            }
            device.disconnect(0);
        } catch (IOException | MqttException e) {
            throw new AssertionError("not every job was acknowledged", e);
        }
        publishedPerTopic += BATCH;
    }

    private void assertEveryJobHasEnded() throws IOException {
        List<String> done = done();
        assertThat(done).isSubsetOf(TOPICS.stream().flatMap(topic -> jobs(topic, false)).toList());
        for (String topic : TOPICS) {
            assertThat(done.stream().filter(job -> job.startsWith(topic + " ")).distinct())
                    .as("the first completions in %s", done)
                    .containsExactlyElementsOf(jobs(topic, false).toList());
        }
        JsonNode letters =
                JsonMapper.shared()
                        .readTree(
                                sandbox.run(
                                        readme("\\./rotamq groups dead-letters \\w+") + " --json"));
        assertThat(letters.required("items").valueStream().map(ReadmePoolIT::job).toList())
                .as("%s", letters)
                .hasSameElementsAs(TOPICS.stream().flatMap(topic -> jobs(topic, true)).toList());
    }

    private static String job(JsonNode letter) {
        return letter.required("topic").asString() + " " + letter.required("payload").asString();
    }

    private Stream<String> jobs(String topic, boolean bad) {
        return IntStream.rangeClosed(1, publishedPerTopic)
                .filter(number -> isBad.test(topic, number) == bad)
                .mapToObj(number -> topic + " " + number);
    }

    private List<String> done() throws IOException {
        return Files.readAllLines(directory.resolve("done"));
    }

    private long lag() throws IOException {
        URI group = URI.create(sandbox.admin() + "/api/v1/streams/pool/subscriptions/pool");
        try (InputStream in = group.toURL().openStream()) {
            return JsonMapper.shared().readTree(in).required("lag").asLong();
        }
    }
}
