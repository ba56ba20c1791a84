package io.rotamq.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** A durable group is the same however it was made, and its defaults lose no job. */
class DurableDefaultsIT {
    @TempDir private static Path directory;
    private static ApiBroker api;

    /** The ways to make a group that is named after its way, with the key {@code topic-level:2}. */
    enum Way {
        CREATE,
        NAMED_STREAM,
        FILE,
        SUBSCRIBE,
        MAKE_DURABLE,
        API,
        APPLY,
        CLIENT
    }

    @BeforeAll
    static void start() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rotamq.yaml"),
                        """
                        streams:
                          - name: FILE
                            topics: ['FILE/#']
                            key: topic-level:2
                            subscriptions:
                              - {share: FILE, filter: 'FILE/#'}
                        """);
        api = new ApiBroker(file, "storage.enabled=true", "node.data=" + directory.resolve("data"));
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    private static void make(Way way) throws IOException {
        String stream = "streams create %s --topics %<s/# --key topic-level:2".formatted(way);
        switch (way) {
            case CREATE -> run("groups create CREATE CREATE/# --key topic-level:2");
            case NAMED_STREAM -> run(stream, "groups create %s %<s/# --stream %<s".formatted(way));
            case FILE -> {}
            case SUBSCRIBE -> run(stream, "streams subscribe SUBSCRIBE SUBSCRIBE");
            case MAKE_DURABLE -> {
                api.worker("plain", group(way)).leave();
                run("groups make-durable MAKE_DURABLE --key topic-level:2");
            }
            case API ->
                    api.call(
                            "POST",
                            "/groups",
                            "{'share':'API','filter':'API/#','key':'topic-level:2'}");
            case APPLY -> {
                String yaml = "groups: [{name: APPLY, filter: 'APPLY/#', stream: APPLY}]";
                run(stream, "apply " + Files.writeString(directory.resolve("apply.yaml"), yaml));
            }
            case CLIENT -> {
                run(stream + " --client-subscriptions");
                RawClient client = api.client("declaring");
                client.subscribe(
                        SubscribePacket.id(1).filter(group(way), 1).user("start", "earliest"));
                client.leave();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aGroupKeepsOrderAndRetriesARejectedJobHoweverItWasMade(Way way) throws IOException {
        make(way);
        JsonNode settings = api.get("/group?share=" + way).path("settings");
        assertThat(settings.path("max-attempts").asInt()).isEqualTo(10);
        assertThat(settings.path("retry-for").asString()).isEqualTo("1d");
        assertThat(settings.path("unmatched-keys").asString()).isEqualTo("hold");

        publish(way + "/a", 2);
        RawClient worker = api.worker(way + "-worker", group(way));
        worker.send(AckPacket.puback(worker.delivery().packetId()).code(0x80));

        assertThat(worker.receive(2)).extracting(Received::text).containsExactly("0", "1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared", "key_shared", "failover", "exclusive"})
    void aLookAtQos0IsRefusedAndTakesNoJob(String type) {
        run("groups create %s %<s/# --type %<s".formatted(type));
        publish(type + "/a", 20);

        Received answer =
                api.client(type + "-look")
                        .trySubscribe(SubscribePacket.id(1).filter(group(type), 0));

        assertThat(answer.code()).isEqualTo(0x83);
        assertThat(api.worker(type, group(type)).receive(20)).hasSize(20);
    }

    @Test
    void aWorkerAtQos0IsDisconnectedWhenItsGroupBecomesDurable() {
        RawClient early = api.client("early");
        early.subscribe(group("early"), 0);
        assertThat(cli("groups make-durable early").err())
                .contains("early has subscribed with QoS 0");

        run("streams create early --topics early/#", "streams subscribe early early");
        publish("early/a", 5);

        early.expectDisconnect(0x83);
        assertThat(api.worker("later", group("early")).receive(5)).hasSize(5);
    }

    @Test
    void theJobsOfAKeyWaitWhileTheWorkerWithItsFilterIsAway() {
        run("groups create split split/# --key topic-level:2");
        RawClient other = filtering("b");
        publish("split/a", 20);
        publish("split/b", 1);
        assertThat(other.receive().text()).isEqualTo("0");
        ApiBroker.eventually(() ->
                assertThat(
                                api.get("/group?share=split")
                                        .path("problems")
                                        .findValuesAsString("kind"))
                        .contains("keys_unmatched"));

        assertThat(filtering("a").receive(20)).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--max-messages 5",
                "--max-age 1h",
                "--max-bytes 1MiB",
                "--key topic --deduplicate json:id"
            })
    void aGroupTakesAStreamWithALimitOrAGateOnlyByName(String options) {
        String name = options.replaceAll("\\W", "");
        run(
                "streams create %s-all --topics %<s/# %s".formatted(name, options),
                "groups create %s %<s/#".formatted(name),
                "groups create %s-named %<s/# --stream %<s-all".formatted(name));

        assertThat(api.get("/group?share=" + name).path("stream").asString()).isEqualTo(name);
        assertThat(api.get("/group?share=" + name + "-named").path("stream").asString())
                .isEqualTo(name + "-all");
        publish(name + "/a", 20);
        assertThat(api.worker(name, group(name)).receive(20)).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--deduplicate", "--sequence"})
    void anOptionThatCountsPerKeyDemandsOne(String flag) {
        String name = flag.substring(2);
        String option = " " + flag + " json:id";
        String create = "groups create %s %<s/#".formatted(name);

        assertThat(cli(create + option).err()).contains("needs a key");
        assertThat(cli("streams create %s --topics %<s/#".formatted(name) + option).err())
                .contains("needs a key");
        run(create);
        assertThat(cli("streams update " + name + option).err()).contains("--key client-id");
        run("streams update " + name + option + " --key client-id");
    }

    private static RawClient filtering(String key) {
        RawClient client = api.client("split-" + key);
        client.subscribe(SubscribePacket.id(1).filter(group("split"), 1).user("key-filter", key));
        return client;
    }

    private static String group(Object name) {
        return "$share/%s/%<s/#".formatted(name);
    }

    private static void publish(String topic, int jobs) {
        try (RawClient publisher = api.client(topic)) {
            for (int i = 0; i < jobs; i++) {
                publisher.publish(topic, Integer.toString(i), 1);
            }
        }
    }

    private static Cli cli(String line) {
        return Cli.run(Map.of("ROTAMQ_ADMIN", api.url()), line.split(" "));
    }

    private static void run(String... lines) {
        for (String line : lines) {
            Cli result = cli(line);
            assertThat(result.status()).as(result.err()).isZero();
        }
    }
}
