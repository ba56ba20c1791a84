package io.rotamq.groups;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key that cannot do what it was meant to is named in the group's warnings and in the status. */
class KeyProblemsIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @Test
    void aKeyMayLieInAnArray() {
        rotamq("groups create array array --key json:values[0].devEui");
        publishForFiveDevices("array");

        assertThat(api.get("/streams/array/messages").path("messages").findValuesAsString("key"))
                .containsExactly("0", "1", "2", "3", "4");
        assertThat(warnings("array")).containsExactly("no_workers");
    }

    @Test
    void aKeyThatMostMessagesLackIsAWarning() {
        rotamq("groups create misspelt misspelt --key json:values[0].deveui");
        publishForFiveDevices("misspelt");

        assertThat(warnings("misspelt")).contains("key_missing");
        assertThat(status())
                .contains(
                        "5 of 5 recent messages in stream misspelt lack its key"
                                + " json:values[0].deveui");
    }

    @Test
    void aTopicLevelThatNeverVariesIsAWarning() {
        rotamq("groups create constant meters/+/power --key topic-level:1");

        assertThat(warnings("constant")).containsExactly("key_constant");
        assertThat(status()).contains("level 1 of its topics is always \"meters\"");
    }

    @Test
    void aKeyThatNoWorkerAcceptsIsAWarning() {
        rotamq("groups create picky picky/# --key topic-level:2 --unmatched-keys hold");
        api.client("worker")
                .trySubscribe(
                        SubscribePacket.id(1)
                                .filter("$share/picky/picky/#", 1)
                                .user("key-filter", "a*"));
        api.client("sender").publish("picky/b1", "job", 1);

        eventually(() -> assertThat(warnings("picky")).containsExactly("keys_unmatched"));
        assertThat(status()).contains("key filter matches their key, such as \"b1\"");
    }

    private static void publishForFiveDevices(String topic) {
        RawClient gateway = api.client("gateway-" + topic);
        for (int i = 0; i < 5; i++) {
            gateway.publish(topic, "{\"values\":[{\"devEui\":" + i + "}]}", 1);
        }
    }

    private static List<String> warnings(String group) {
        return api.get("/group?share=" + group).path("problems").findValuesAsString("kind");
    }

    private static String status() {
        return Cli.run("status", "--admin", api.url()).out().replaceAll("\\s+", " ");
    }

    private static void rotamq(String line) {
        Cli.output((line + " --admin " + api.url()).split(" "));
    }
}
