package io.rotamq.commands.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class FiguresTest {
    @ParameterizedTest
    @CsvSource({
        "bytes,0,0 B",
        "queued-bytes,1023,1023 B",
        "payload_bytes_sent,1536,1.5 KiB",
        "bytes,1048575,1 MiB",
        "quota,20693382528,19.3 GiB",
        "uptime-seconds,0,0s",
        "job-seconds,0.00025,0.25ms",
        "job-seconds,13.04,13s",
        "uptime-seconds,119.7,2m",
        "uptime-seconds,11100,3h 5m",
        "expires-in,273600,3d 4h",
        "session-expiry,4294967295,never",
        "backlog,1234567,1234567"
    })
    void printsAFieldInTheUnitThatSuitsItsValue(String field, String value, String printed) {
        assertThat(Figures.of(field, json(value))).isEqualTo(printed);
    }

    @Test
    void aTableHasTheUnitsInItsCellsAndNotInItsTitles() {
        StringWriter out = new StringWriter();

        JsonTables.rows(
                json("[{\"bytes\": 2048, \"running-seconds\": 90}, {\"bytes\": null}]"),
                new PrintWriter(out),
                "bytes",
                "running-seconds");

        assertThat(out.toString().lines())
                .containsExactly("SIZE   RUNNING", "2 KiB  1m 30s", "-      -");
    }

    @Test
    void printsARateLimitInWords() {
        JsonNode limit = json("{\"messages\": 10.0, \"bytes\": 65536.0, \"delayed-ms\": 1500}");

        assertThat(JsonTables.rateLimit(limit))
                .isEqualTo("10 messages and 64 KiB per second; delayed for 1.5s in all");
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
