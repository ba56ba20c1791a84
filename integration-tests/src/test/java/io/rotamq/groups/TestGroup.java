package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** A group of its own on a shared broker, as an operator and its workers see it. */
public final class TestGroup {
    private static final AtomicInteger COUNT = new AtomicInteger();

    public final String name = "group%03d".formatted(COUNT.incrementAndGet());
    public final String subscription = "$share/" + name + "/" + name + "/#";
    private final ApiBroker api;

    /**
     * @param kind {@code plain} or {@code durable}
     */
    public TestGroup(ApiBroker api, String kind, String strategy) {
        this.api = api;
        if (kind.equals("durable")) {
            api.call(
                    "POST",
                    "/streams",
                    "{'name':'%s','topics':['%<s/#'],'key':'topic'}".formatted(name));
            api.call(
                    "POST",
                    "/streams/" + name + "/subscriptions",
                    "{'share':'%s','type':'%s'}".formatted(name, strategy));
        } else {
            api.call(
                    "PATCH",
                    "/sharing/rules",
                    "{'share':'%s','strategy':'%s','key':'topic'}".formatted(name, strategy));
        }
    }

    private TestGroup(ApiBroker api) {
        this.api = api;
    }

    /** One that {@code groups create} makes with these flags. */
    public static TestGroup pool(ApiBroker api, String flags) {
        TestGroup group = new TestGroup(api);
        group.output("groups create NAME NAME/# " + flags);
        return group;
    }

    public static ApiBroker broker(Path data) {
        return new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    public RawClient worker(String id) {
        return api.worker(name + "-" + id, subscription);
    }

    /** One that settles explicitly, and may have 16 deliveries in flight. */
    RawClient explicitWorker(String id, int concurrency) {
        RawClient client =
                api.client(
                        ConnectPacket.v5(name + "-" + id)
                                .with(Property.RECEIVE_MAXIMUM, 16)
                                .user("rotamq-settle", "explicit")
                                .user("rotamq-concurrency", Integer.toString(concurrency)));
        client.subscribe(subscription, 1);
        return client;
    }

    /** Leaves a persistent session, so that a plain group goes on existing. */
    public void offlineWorker() {
        worker("offline").leave();
        await("/connected", 0);
    }

    /** Publishes jobs 0, 1, ... to so many keys in turn. */
    public void publish(int jobs, int keys) {
        try (RawClient publisher = api.client(name + "-publisher")) {
            for (int i = 0; i < jobs; i++) {
                publisher.publish(name + "/" + i % keys, "job " + i, 1);
            }
        }
    }

    public JsonNode view() {
        return api.get("/group?share=" + name);
    }

    public void await(String pointer, Object expected) {
        api.awaitValue("/group?share=" + name, pointer, expected);
    }

    public List<String> problems() {
        return view().path("problems").findValuesAsString("kind");
    }

    /** Runs a command, in which NAME stands for the share name. */
    public Cli cli(String line) {
        return Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), line.replace("NAME", name).split(" "));
    }

    public String output(String line) {
        Cli result = cli(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    /** The value of one of its metrics, without their prefix; empty if there is no such series. */
    public String metric(String metric) {
        return api.send("GET", "/metrics", "")
                .body()
                .lines()
                .filter(line ->
                        line.startsWith("rotamq_share_group_" + metric + "{")
                                && line.contains("share=\"" + name + "\""))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .findFirst()
                .orElse("");
    }
}
