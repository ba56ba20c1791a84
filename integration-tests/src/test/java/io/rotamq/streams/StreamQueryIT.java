package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Query parameters of the stream routes. */
class StreamQueryIT {
    private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path data) {
        api = new ApiBroker("storage.enabled=true", "node.data=" + data);
        for (String name : List.of("b1", "c2", "a1")) {
            api.call(
                    "POST",
                    "/streams",
                    "{'name':'%s','topics':['%<s/#'],'partitions':2}".formatted(name));
            api.call("POST", "/streams/b1/subscriptions", "{'share':'%s'}".formatted(name));
        }
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @ParameterizedTest
    @CsvSource({"/streams, streams, name", "/streams/b1/subscriptions, subscriptions, share"})
    void pagesAndSearchesByName(String path, String list, String name) {
        JsonNode first = api.get(path + "?limit=2");
        JsonNode last = api.get(path + "?limit=2&cursor=" + first.path("next-cursor").asString());

        assertThat(first.path(list).findValuesAsString(name)).containsExactly("a1", "b1");
        assertThat(first.path("total").asInt()).isEqualTo(3);
        assertThat(last.path(list).findValuesAsString(name)).containsExactly("c2");
        assertThat(last.path("next-cursor").isNull()).isTrue();
        assertThat(api.get(path + "?search=C2").path(list).findValuesAsString(name))
                .containsExactly("c2");
        assertThat(api.get(path).path(list).size()).isEqualTo(3);
    }

    @Test
    void theCommandSearchesAndLimits() {
        assertThat(
                        Cli.output(
                                "streams",
                                "list",
                                "--search",
                                "1",
                                "--limit",
                                "1",
                                "--admin",
                                api.url()))
                .contains("a1", "1 of 2")
                .doesNotContain("b1");
    }

    @Test
    void anUnknownParameterDoesNotWidenAChange() {
        String subscription = "/streams/b1/subscriptions/a1";
        api.call("POST", "/publish", "{'topic':'b1/x'}");
        api.awaitValue(subscription, "/lag", 1);

        assertThat(api.status("DELETE", "/streams/b1?subscription=a1")).isEqualTo(400);
        assertThat(
                        api.send(
                                        "POST",
                                        Route.API
                                                + "/group/seek?share=a1&filter=b1/%23&partition=1",
                                        "{'to':'latest'}")
                                .body())
                .contains("partition: unknown query parameter");
        assertThat(api.get(subscription + "?filter=b1/%23").path("lag").asInt()).isOne();
    }
}
