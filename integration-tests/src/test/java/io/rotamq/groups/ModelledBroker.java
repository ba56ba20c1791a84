package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.GroupsModel.Definition;
import io.rotamq.groups.GroupsModel.Group;
import io.rotamq.groups.GroupsModel.Job;
import io.rotamq.groups.GroupsModel.Part;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;

/** A broker in a process of its own, which is compared with a {@link GroupsModel} from outside. */
final class ModelledBroker implements AutoCloseable {
    private static final String LETTERS_KEY = "user-property:original-key";

    private final HttpClient http = HttpClient.newHttpClient();
    private final GroupsModel model;
    private final Path data;
    private final List<String> log;
    private BrokerProcess process;

    /**
     * @param log gains a line for each thing that is done to the broker
     */
    ModelledBroker(GroupsModel model, Path data, List<String> log) throws IOException {
        this.model = model;
        this.data = data;
        this.log = log;
        this.process = start(data);
    }

    private static BrokerProcess start(Path data) throws IOException {
        return BrokerProcess.start(
                data, BrokerProcess.ADMINISTERED, "storage.sync=os", "log.level=error");
    }

    private String url() {
        return "http://127.0.0.1:" + process.port("admin");
    }

    Cli attempt(String line) {
        Cli result = Cli.run(Map.of("ROTAMQ_ADMIN", url()), line.split(" ", -1));
        log.add("rotamq " + line + (result.status() == 0 ? "" : "\n    " + result.err().strip()));
        return result;
    }

    String run(String line) {
        Cli result = attempt(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    JsonNode json(String line) {
        return ApiBroker.json(run(line + " --json"));
    }

    private JsonNode get(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + "/api/v1" + path)).build();
        HttpResponse<String> answer =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
        return ApiBroker.json(answer.body());
    }

    JsonNode view(Group group) {
        return get("/group?share=" + group.name);
    }

    JsonNode letters(Group group) {
        return get("/group/dead-letters?limit=1000&share=" + group.name).path("items");
    }

    private List<Job> listedJobs(Group group) {
        return jobs(get("/group/jobs?limit=1000&share=" + group.name).path("items"));
    }

    private static List<Job> jobs(JsonNode items) {
        return items.valueStream().map(each -> new Job(each.path("topic").asString())).toList();
    }

    private RawClient connect() {
        RawClient client = RawClient.connect(process.port());
        client.connect(ConnectPacket.v5(Fresh.id()));
        return client;
    }

    void publish(List<Job> jobs) {
        log.add("publish " + jobs);
        try (RawClient device = connect()) {
            jobs.forEach(each ->
                    assertThat(device.publish(each.topic(), "job", 1))
                            .extracting(Received::code)
                            .isIn(0, 0x10));
        }
    }

    /** Finishes or rejects the group's oldest jobs. Every job must come as its key's oldest. */
    void work(Group group, int count, List<Job> rejected) {
        Part part = group.present();
        List<Job> chosen = List.copyOf(part.unfinished.subList(0, count));
        log.add("%s works on %s and rejects %s".formatted(group.name, chosen, rejected));
        Definition definition = part.definition;
        take(
                group.name + "/" + definition.filter(),
                count,
                rejected,
                job -> {
                    assertThat(
                                    part.unfinished.stream()
                                            .filter(each ->
                                                    definition
                                                            .keyOf(each)
                                                            .equals(definition.keyOf(job)))
                                            .findFirst())
                            .as("the next job of its key")
                            .contains(job);
                    return chosen.contains(job) && part.unfinished.remove(job);
                });
        part.finished.addAll(chosen);
        group.letters.addAll(rejected);
    }

    /** Answers so many of the jobs that it wants, and gives the others back. */
    private void take(String group, int count, List<Job> rejected, Predicate<Job> wanted) {
        try (RawClient worker = connect()) {
            worker.subscribe("$share/" + group, 1);
            for (int left = count; left > 0; ) {
                Received delivery = worker.delivery();
                Job job = new Job(delivery.topic());
                if (wanted.test(job)) {
                    AckPacket answer = AckPacket.puback(delivery.packetId());
                    worker.send(
                            rejected.contains(job)
                                    ? answer.code(0x80).user("rotamq-settle", "dead bad")
                                    : answer);
                    left--;
                }
            }
            try {
                worker.send(AckPacket.disconnect().user("rotamq-settle", "return"));
            } catch (UncheckedIOException e) {
                // The last job has ended a change of the filter, which disconnects its worker.
            }
            worker.closeWithBroker();
        }
    }

    /** Jobs that were finished may come once more, but none that was purged. */
    void killAndRestart() throws IOException {
        log.add("kill");
        process.kill();
        process = start(data);
        eventually(() -> {
            for (Group group : model.groups.values()) {
                finishRepeats(group);
                // The counts begin anew, and may include what was purged just before.
                group.dropped = dropped(view(group));
            }
            compareNow();
        });
        model.groups
                .values()
                .forEach(group -> group.allParts().forEach(each -> each.finished.clear()));
    }

    private void finishRepeats(Group group) {
        JsonNode view = view(group);
        List<Job> repeats = new ArrayList<>(listedJobs(group));
        if (view.path("stream").asString().equals(group.present().stream.name)) {
            group.present().unfinished.forEach(repeats::remove);
        }
        assertThat(repeats)
                .as("the jobs that %s repeats", group.name)
                .isSubsetOf(
                        group.allParts().stream().flatMap(each -> each.finished.stream()).toList());
        if (!repeats.isEmpty()) {
            log.add(group.name + " repeats " + repeats);
            take(
                    group.name + "/" + view.path("filter").asString(),
                    repeats.size(),
                    List.of(),
                    repeats::remove);
        }
    }

    static long dropped(JsonNode view) {
        return view.at("/dropped/purged").asLong(0);
    }

    /** The broker names the stream of a new group or change. */
    void learnNames() {
        for (Group group : model.groups.values()) {
            GroupsModel.Stream latest = group.parts.getLast().stream;
            if (latest.name.isEmpty()) {
                JsonNode view = view(group);
                latest.name = view.at("/change/stream").asString(view.path("stream").asString());
                log.add("    " + group.name + " has stream " + latest.name);
            }
        }
    }

    void compare() {
        eventually(this::compareNow);
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .atMost(RawClient.PATIENCE)
                .untilAsserted(assertion);
    }

    private void compareNow() {
        model.groups.values().forEach(this::compare);
        assertThat(
                        get("/groups")
                                .path("items")
                                .valueStream()
                                .filter(each -> each.path("durable").asBoolean())
                                .map(each -> each.path("share").asString()))
                .as("the groups")
                .containsExactlyInAnyOrderElementsOf(model.groups.keySet());
        assertThat(
                        get("/streams")
                                .path("streams")
                                .valueStream()
                                .filter(each -> !each.path("key").asString().equals(LETTERS_KEY))
                                .map(each ->
                                        List.of(
                                                each.path("name").asString(),
                                                each.path("key").asString(),
                                                each.path("partitions").asInt())))
                .as("the streams")
                .containsExactlyInAnyOrderElementsOf(
                        model.streams.stream()
                                .map(each ->
                                        List.of(
                                                each.name,
                                                each.definition.key(),
                                                each.definition.partitions()))
                                .toList());
    }

    private void compare(Group group) {
        JsonNode view = view(group);
        Part present = group.present();
        assertThat(
                        List.of(
                                view.path("stream").asString(),
                                view.path("filter").asString(),
                                view.at("/change/filter").asString("")))
                .as("the stream, the filter and the coming filter of %s", group.name)
                .containsExactly(
                        present.stream.name,
                        present.definition.filter(),
                        group.isChanging() ? group.latest().filter() : "");
        assertThat(listedJobs(group))
                .as("the jobs of %s", group.name)
                .containsExactlyInAnyOrderElementsOf(present.unfinished);
        assertThat(jobs(letters(group)))
                .as("the dead letters of %s", group.name)
                .containsExactlyInAnyOrderElementsOf(group.letters);
        assertThat(view.at("/dead-letters/waiting").asInt())
                .as("the count of dead letters of %s", group.name)
                .isEqualTo(group.letters.size());
        assertThat(view.at("/waiting/messages").asLong())
                .as("the backlog of %s", group.name)
                .isBetween(
                        group.backlog(),
                        present.isCountedExactly() ? group.backlog() : Long.MAX_VALUE);
        assertThat(dropped(view)).as("the dropped jobs of %s", group.name).isEqualTo(group.dropped);
    }

    List<String> streamNames() {
        return get("/streams")
                .path("streams")
                .valueStream()
                .map(each -> each.path("name").asString())
                .toList();
    }

    @Override
    public void close() {
        process.close();
        http.close();
    }
}
