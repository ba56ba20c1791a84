package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.publish.json.JsonScanner;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ids and numbers in user properties, topics and JSON payloads. */
class FieldReaderTest {
    private static StreamRecord record(String payload) {
        byte[] properties =
                UserProperties.append(
                        Publish.NO_PROPERTIES, "nn", "1", "n", " 42 ", "n", "43", "empty", "");
        Publish publish =
                GateRecords.publish(TopicName.of("a//7/z"), payload.getBytes(UTF_8), properties);
        return new StreamRecord(0, StreamRecord.encode(publish, "device", "key", 0));
    }

    private static FieldReader reader(String source) {
        return new FieldReader(FieldSource.parse(source).orElseThrow());
    }

    private static @Nullable String value(String source, String payload) {
        FieldReader reader = reader(source);
        StreamRecord record = record(payload);
        return reader.find(record)
                ? new String(record.encoded(), reader.start(), reader.length(), UTF_8)
                : null;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    user-property:n     |-                                          |' 42 '
                    user-property:empty |-                                          |
                    user-property:other |-                                          |
                    topic-level:1       |-                                          |a
                    topic-level:2       |-                                          |
                    topic-level:4       |-                                          |z
                    topic-level:5       |-                                          |
                    json:n              | { "a" : true , "n" : -1.5e3 }             |-1.5e3
                    json:n              |{"n":"x\\"y","n":2}                        |x\\"y
                    json:n              |{"a":{"n":1},"b":["n",{"n":2},"]"],"n":3}  |3
                    json:n              |{"a":"\\\\","b":"\\",\\"n\\":1","n":2}     |2
                    json:a.b.c          |{"b":{"c":1},"a":{"c":2,"b":{"c":3}}}      |3
                    json:a.n            |{"a":{},"n":1}                             |
                    json:a.n            |{"a":[{"n":1}]}                            |
                    json:a[0].n         |{"a":[{"n":1}]}                            |1
                    json:a.0.n          |{"a":[{"n":1}]}                            |1
                    json:a[2]           |{"a":[ [1,2] , {"n":"]"} , "x" ]}          |x
                    json:a[1][0]        |{"a":[[1],[2,3]]}                          |2
                    json:[1].n          |[{"n":1},{"n":2}]                          |2
                    json:a[1]           |{"a":[1],"b":2}                            |
                    json:a[0]           |{"a":[]}                                   |
                    json:a[1]           |[[],7]                                     |
                    json:[0][1]         |[[],7]                                     |
                    json:a[0]           |{"a":[1],"a[0]":2}                         |2
                    json:a.0            |{"a":{"0":3}}                              |3
                    json:a[*]           |{"a":[1]}                                  |
                    json:zähler         |{"z\\u00e4hler":1}                         |1
                    json:a/b            |{"a\\/b":1}                                |1
                    json:n              |\uFEFF{"n":1}                              |1
                    json:n              |{"n":null}                                 |
                    json:n              |{"n":true}                                 |
                    json:n              |{"n":{"n":1}}                              |
                    json:n              |[{"n":1}]                                  |
                    json:n              |{"n":12                                    |
                    json:n              |{"n":"12                                   |
                    json:n              |''                                         |
                    """)
    void findsTheValue(String source, String payload, @Nullable String expected) {
        assertThat(value(source, payload)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0,0",
        "42,42",
        "\"042\",42",
        "42.0,42",
        "9223372036854775806,9223372036854775806",
        "9223372036854775807,-1",
        "18446744073709551658,-1",
        "-1,-1",
        "4.5,-1",
        "4e1,-1",
        "\"4x\",-1",
        "\" \",-1",
        "\".0\",-1"
    })
    void readsOnlyWholeNumbersFromZero(String written, long expected) {
        assertThat(reader("json:n").number(record("{\"n\":" + written + "}"))).isEqualTo(expected);
    }

    @Test
    void boundsDepthAndSize() {
        assertThat(value("json:n", "{\"a\":" + "[".repeat(31) + "]".repeat(31) + ",\"n\":1}"))
                .isEqualTo("1");
        assertThat(value("json:n", "{\"a\":" + "[".repeat(32) + "]".repeat(32) + ",\"n\":1}"))
                .isNull();
        assertThat(value("json:n", "{\"a\":" + "[".repeat(1_000_000))).isNull();

        String large = "\"a\":\"" + "x".repeat(JsonScanner.MAX_BYTES) + "\"";
        assertThat(value("json:n", "{\"n\":1," + large + "}")).isEqualTo("1");
        assertThat(value("json:n", "{" + large + ",\"n\":1}")).isNull();
    }

    @Test
    void endsWithinTheRecordOnAnyDamagedPayload() {
        Random random = new Random(1);
        String valid =
                "{\"\\u0061\\\\\":[1,{\"b\":\"\\\"\"}],\"\\u0061\":{\"x\":null,\"n\":\"12\"}}";
        FieldReader reader = reader("json:a.n");
        assertThat(reader.number(record(valid))).isEqualTo(12);
        for (int round = 0; round < 50_000; round++) {
            StringBuilder damaged = new StringBuilder(valid);
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                int at = random.nextInt(damaged.length());
                damaged.replace(
                        at,
                        at + random.nextInt(2),
                        String.valueOf("{}[]\",:\\u 0ä".charAt(random.nextInt(12))));
            }
            StreamRecord record =
                    record(
                            damaged.substring(
                                    0,
                                    random.nextBoolean()
                                            ? damaged.length()
                                            : random.nextInt(damaged.length())));
            if (reader.find(record)) {
                assertThat(reader.start())
                        .isBetween(record.payloadStart(), record.size() - reader.length());
            }
        }
    }
}
