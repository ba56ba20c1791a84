package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.TestBroker;
import org.junit.jupiter.api.Test;

class AdminRefusalLogTest {
    @Test
    void namesTheCallerOfARefusedRequest() {
        try (TestBroker broker = TestBroker.administered("limits.max-packet-size=2048");
                Admin admin = broker.admin();
                CapturedLog log = new CapturedLog()) {
            String message = "{\"topic\":\"t\",\"payload\":\"%s\"}";
            assertThat(admin.publish(message.formatted("x")).status()).isEqualTo(200);
            admin.publish(message.formatted("x".repeat(3_000)));
            admin.tryRule("pool", "*", "\"strategy\":\"unknown\"");

            log.awaitLine(
                    "admin_request_refused reason=413 address=\"127.0.0.1\"",
                    "POST /api/v1/publish");
            log.awaitLine("admin_request_refused reason=400", "/api/v1/sharing/rules");
            assertThat(log.lines()).noneMatch(line -> line.contains("reason=200"));
        }
    }
}
