package io.rotamq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Outgoing;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A group of one type with a name of its own. Only its creation depends on its kind. Jobs are
 * published on the first node and worked on at the others; a job's payload is its key, and may go
 * on after a space.
 */
final class TestGroup implements AutoCloseable {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final int BATCH = 100;

    final Deployment brokers;
    final GroupType type;
    final String name = "g" + NAMES.incrementAndGet();

    private final Queue<Runnable> cleanUp = new ConcurrentLinkedQueue<>();
    private @Nullable RawClient deadLetters;
    private Map<String, Object> streamOptions = Map.of();

    TestGroup(Deployment brokers, GroupType type) {
        this.brokers = brokers;
        this.type = type;
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(400))
                .atMost(RawClient.PATIENCE.multipliedBy(2));
    }

    static List<String> jobs(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    String subscription() {
        return "$share/" + name + "/" + name + "/#";
    }

    /** Declares the group with a dead-letter topic and these options, as names and values. */
    void create(Object... options) {
        Map<String, Object> group = map(options);
        group.put("dead-letter-topic", "dead/" + name);
        create(group);
    }

    /** Declares the group with only these options. */
    void createWithoutTopic(Object... options) {
        create(map(options));
    }

    /** Before a durable group is created: in a cluster, its partitions get several leaders. */
    TestGroup withPartitions(int count) {
        streamOptions = Map.of("partitions", count, "slots", brokers.size());
        return this;
    }

    private void create(Map<String, Object> group) {
        group.putAll(Map.of("share", name, "filter", name + "/#"));
        if (type.isDurable()) {
            group.put("type", type.strategy());
            if (type == GroupType.DURABLE_NO_AFFINITY) {
                group.put("affinity", "none");
            }
            Map<String, Object> stream = new HashMap<>(streamOptions);
            stream.putAll(Map.of("name", name, "topics", List.of(name + "/#"), "key", "topic"));
            stream.put("subscriptions", List.of(group));
            brokers.call(0, "POST", "/api/v1/streams", stream);
        } else {
            group.putAll(Map.of("strategy", type.strategy(), "key", "topic"));
            brokers.call(0, "PUT", "/api/v1/sharing/rules", group);
        }
        String declared = type.isDurable() ? "/api/v1/streams/" + name : "/api/v1/sharing/rules";
        for (int i = 0; i < brokers.size(); i++) {
            int node = i;
            await().until(() ->
                    brokers.send(node, "GET", declared, null)
                            .body()
                            .contains("\"" + name + "/#\""));
        }
    }

    private static Map<String, Object> map(Object... namesAndValues) {
        Map<String, Object> map = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            map.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return map;
    }

    /** The group as an operator sees it once all nodes answer: a partial view lacks jobs. */
    JsonNode view() {
        return await().until(
                        () -> read(0, "/api/v1/group?share=" + name),
                        view -> view.path("unreachable").isEmpty());
    }

    /** A node has no answer while a stream is being created, or a slot elects its leader. */
    private JsonNode read(int node, String path) {
        HttpResponse<String> answer =
                await().until(
                                () -> brokers.send(node, "GET", path, null),
                                each -> each.statusCode() < 500);
        assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(answer.body());
    }

    /** Changes options, and waits until every node has them: a worker's node judges its answers. */
    void change(Object... options) {
        String path = "/api/v1/group?share=" + name;
        JsonNode settings = brokers.call(0, "PATCH", path, map(options)).required("settings");
        assertOnEveryNode(path, view -> view.path("settings").equals(settings));
    }

    /** Pauses or resumes it, which every node must know at once. */
    void paused(boolean paused) {
        brokers.call(
                0,
                "POST",
                "/api/v1/group/" + (paused ? "pause" : "resume") + "?share=" + name,
                Map.of());
        assertOnEveryNode(
                "/api/v1/group?share=" + name, view -> view.path("paused").asBoolean() == paused);
    }

    private void assertOnEveryNode(String path, Predicate<JsonNode> condition) {
        for (int node = 0; node < brokers.size(); node++) {
            JsonNode view = brokers.call(node, "GET", path, null);
            assertThat(condition.test(view)).as("node %d: %s", node, view).isTrue();
        }
    }

    private void awaitOnEveryNode(String path, Predicate<JsonNode> condition) {
        for (int i = 0; i < brokers.size(); i++) {
            int node = i;
            await().untilAsserted(() -> {
                JsonNode view = brokers.call(node, "GET", path, null);
                assertThat(condition.test(view)).as("node %s shows %s", node, view).isTrue();
            });
        }
    }

    /** Waits until nothing is queued, delayed or in flight. */
    void awaitFinished() {
        await().untilAsserted(() -> {
            JsonNode view = view();
            assertThat(view.at("/waiting/messages").asLong() + view.path("in-flight").asLong())
                    .as("unfinished jobs of %s", view)
                    .isZero();
        });
    }

    /** An MQTT 5 client with a persistent session, which keeps a plain group alive. */
    static ConnectPacket persistent() {
        return ConnectPacket.v5(Fresh.id()).resume().lasting(3_600);
    }

    RawClient client(int node, ConnectPacket connect) {
        return connect(node, connect).client();
    }

    private record Connected(RawClient client, Received connack) {}

    /** A node refuses CONNECT with 0x88 while etcd is slow, as it is on a busy machine. */
    private Connected connect(int node, ConnectPacket connect) {
        Connected answer =
                await().until(
                                () -> {
                                    RawClient client = brokers.node(node).open();
                                    cleanUp.add(client::close);
                                    return new Connected(client, client.tryConnect(connect));
                                },
                                each -> each.connack().code() != 0x88);
        assertThat(answer.connack().code()).as("code of %s", answer.connack()).isZero();
        return answer;
    }

    /** A member that does only what the test says, once every node knows it. */
    RawClient member(int node, ConnectPacket connect, String... keyFilters) {
        Connected connected = join(node, connect, keyFilters);
        if (connected.connack().sessionPresent()) {
            awaitMember(connect.clientId()); // no SUBACK has said so
        }
        return connected.client();
    }

    private Connected join(int node, ConnectPacket connect, String... keyFilters) {
        Connected connected = connect(node, connect);
        RawClient client = connected.client();
        if (!connected.connack().sessionPresent()) {
            SubscribePacket subscribe = SubscribePacket.id(1).filter(subscription(), 1);
            for (String keys : keyFilters) {
                subscribe = subscribe.user("key-filter", name + "/" + keys);
            }
            subscribe(client, subscribe);
        }
        return connected;
    }

    /**
     * Nothing confirms a closed connection, so another node may learn later that the group is free.
     */
    private void subscribe(RawClient client, SubscribePacket packet) {
        boolean mayLag = brokers.size() > 1 && !type.allowsSeveralMembers();
        Received suback =
                await().until(
                                () -> client.trySubscribe(packet),
                                answer -> !mayLag || !answer.codes().contains(0x97));
        assertThat(suback.codes()).as("codes of %s", suback).allMatch(code -> code <= 2);
    }

    private void awaitMember(String share, String filter, String clientId) {
        awaitOnEveryNode(
                "/api/v1/group?share=" + share + "&filter=" + filter,
                view ->
                        view.path("members")
                                .valueStream()
                                .anyMatch(member ->
                                        member.path("client-id").asString().equals(clientId)
                                                && member.path("connected").asBoolean()));
    }

    Worker worker(Function<String, Worker.Answer> handler) {
        return worker(1, persistent(), handler);
    }

    Worker worker(
            int node,
            ConnectPacket connect,
            Function<String, Worker.Answer> handler,
            String... keyFilters) {
        Worker worker = new Worker(() -> join(node, connect, keyFilters).client(), handler);
        cleanUp.add(worker::close);
        awaitMember(connect.clientId());
        return worker.start();
    }

    /** Starts a worker on a third-party client, and waits until every node knows it. */
    void start(ClientWorker worker) {
        cleanUp.add(worker::close);
        worker.start();
        awaitMember(worker.id);
    }

    void awaitMember(String clientId) {
        awaitMember(name, name + "/%23", clientId);
    }

    /** Publishes the jobs in order from a new client, and waits until each is accepted. */
    void publish(List<String> jobs) {
        RawClient publisher = client(0, ConnectPacket.v5(Fresh.id()));
        for (int from = 0; from < jobs.size(); from += BATCH) {
            List<Outgoing> batch = new ArrayList<>();
            for (String job : jobs.subList(from, Math.min(from + BATCH, jobs.size()))) {
                String topic = name + "/" + job.split(" ", 2)[0];
                batch.add(PublishPacket.of(topic, job).qos(1, batch.size() + 1));
            }
            publisher.send(batch.toArray(Outgoing[]::new));
            batch.forEach(_ -> assertThat(publisher.expect(Type.PUBACK).code()).isZero());
        }
    }

    void publish(String... jobs) {
        publish(List.of(jobs));
    }

    /** Subscribes to the dead letters; before the first is due. */
    void watchDeadLetters() {
        ConnectPacket connect = ConnectPacket.v5(Fresh.id());
        deadLetters = client(0, connect);
        deadLetters.subscribe("$share/dead-" + name + "/dead/" + name, 1);
        awaitMember("dead-" + name, "dead/" + name, connect.clientId());
    }

    /**
     * Waits until the group is finished, and asserts its dead letters, each as "job reason
     * attempts".
     */
    void assertDeadLetters(String... expected) {
        RawClient reader = deadLetters;
        assertThat(reader).as("dead letters are watched").isNotNull();
        List<String> letters = new ArrayList<>();
        while (letters.size() < expected.length) {
            Received letter = reader.poll(RawClient.PATIENCE.multipliedBy(2));
            if (letter == null) {
                throw new AssertionError(
                        "no dead letter after " + letters + "; the group is " + view());
            }
            reader.acknowledge(letter);
            letters.add(describe(letter));
        }
        awaitFinished();
        Received more = reader.poll(Duration.ofMillis(300));
        if (more != null) {
            letters.add(describe(more));
        }
        assertThat(letters).as("dead letters").containsExactlyInAnyOrder(expected);
    }

    /**
     * Waits until the group is finished, and asserts its stored letters, each as "job reason
     * attempts detail".
     */
    void assertStoredLetters(String... expected) {
        await().untilAsserted(
                        () -> assertThat(storedLetters()).containsExactlyInAnyOrder(expected));
        awaitFinished();
        assertThat(storedLetters()).containsExactlyInAnyOrder(expected);
    }

    private List<String> storedLetters() {
        return read(2, "/api/v1/group/dead-letters?share=" + name)
                .path("items")
                .valueStream()
                .map(each ->
                        Stream.of("payload", "reason", "attempts", "detail")
                                .map(key -> each.path(key).asString())
                                .collect(Collectors.joining(" "))
                                .strip())
                .toList();
    }

    private String describe(Received letter) {
        Map<String, String> properties = new HashMap<>();
        letter.properties().users().forEach(pair -> properties.put(pair.name(), pair.value()));
        assertThat(properties)
                .containsEntry("dead-letter-subscription", subscription())
                .containsEntry("original-topic", name + "/" + letter.text());
        return letter.text()
                + " "
                + properties.get("dead-letter-reason")
                + " "
                + properties.get("dead-letter-attempts");
    }

    @Override
    public void close() {
        // Workers were added after their first connection, and must not reconnect.
        List.copyOf(cleanUp).reversed().forEach(Runnable::run);
    }

    @Override
    public String toString() {
        return type + ", " + brokers;
    }
}
