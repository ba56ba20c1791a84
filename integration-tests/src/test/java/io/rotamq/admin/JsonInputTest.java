package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Request bodies as scripts and serializers write them. */
@Timeout(60)
class JsonInputTest {
    @AutoClose private static final TestBroker broker = TestBroker.administered();
    @AutoClose private static final Admin admin = broker.admin();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "qos":"1"                                   | "qos":1
                    "qos":1.0                                   | "qos":1
                    "qos":null,"retain":null,"properties":null  | "qos":1
                    "QoS":" 2 "                                 | "qos":2
                    "retain":"TRUE"                             | "retain":true
                    /* exactly once */ "qos":2,                 | "qos":2
                    "retain":0                                  | "retain":false
                    "payload":null,"payload_base64":"YWJj\\nZA" | "payload":"abcd"
                    "properties":{"payloadFormat":"Text"}       | "properties":{"payload-format":"text"}
                    "properties":{"user_properties":{"a":"b"}}  | "properties":{"user-properties":[["a","b"]]}
                    """)
    void aCommonFormPublishesTheSamePacketAsTheCleanOne(String typed, String clean) {
        assertThat(delivered(typed)).isEqualTo(delivered(clean));
    }

    @Test
    void aSyntaxErrorHasItsPosition() {
        assertThat(refusal("\nNaN")).contains("Non-standard token 'NaN' at line 2, column ");
    }

    @Test
    void aKeyInTwoSpellingsIsRefused() {
        assertThat(admin.publish("{\"topic\":\"t\",\"qos\":1,\"QoS\":2}").text())
                .contains("qos: is set twice");
    }

    @Test
    void inputPastALimitIsRefusedWithThatLimit() {
        assertThat(refusal("9".repeat(500_000))).contains("exceeds the maximum allowed (1000)");
        assertThat(refusal("[".repeat(1_200))).contains("exceeds the maximum allowed (32)");
        assertThat(refusal('"' + "9".repeat(500_000) + '"')).contains("from 0 to 2");
    }

    @Test
    void aRuleTakesTheSpellingsOfTheFile() {
        admin.rule("g", "*", "\"strategy\":\"round_robin\",\"max-members\":3");
        String clean = admin.rules();
        admin.reset("g", "*");

        admin.rule("g", "*", "\"strategy\":\"Round-Robin\",\"max_members\":3.0,\"key\":null");

        assertThat(admin.rules()).isEqualTo(clean);
    }

    private static String refusal(String qos) {
        Admin.Answer answer = admin.publish("{\"topic\":\"t\",\"qos\":" + qos + "}");
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.text()).hasSizeLessThan(400);
        return answer.text();
    }

    private static String delivered(String fields) {
        try (RawClient subscriber = broker.v5()) {
            subscriber.subscribe("t", 2 | SubscribePacket.RETAIN_AS_PUBLISHED);
            Admin.Answer answer = admin.publish("{\"topic\":\"t\"," + fields + "}");
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            return subscriber.receive().hex();
        }
    }
}
