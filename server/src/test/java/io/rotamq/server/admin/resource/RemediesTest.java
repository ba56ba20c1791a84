package io.rotamq.server.admin.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.port.Operation;
import io.rotamq.mqtt.ReasonCode;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RemediesTest {
    private static final long NOW = 1_000_000;

    @ParameterizedTest
    @EnumSource
    void everyErrorButAnOperatorsOwnDisconnectHasARemedy(Operation operation) {
        assertThat(Arrays.stream(ReasonCode.values()).filter(ReasonCode::isError))
                .filteredOn(code -> Remedies.of(operation, code) == null)
                .containsExactly(ReasonCode.ADMINISTRATIVE_ACTION);
    }

    @Test
    void onlyAnUnintendedRefusalThatKeepsHappeningNeedsAttention() {
        List<Refusal> refusals =
                List.of(
                        refusal("camera", "packet_too_large", 4, 1_000),
                        refusal("camera", "packet_too_large", 5, 2_000),
                        refusal("doorbell", "packet_too_large", 5, 1_000),
                        refusal("rare", "malformed_packet", 4, 1_000),
                        refusal("repaired", "protocol_error", 99, 61_000),
                        refusal("kicked", "administrative_action", 99, 1_000),
                        refusal("", "tls_handshake_failed", 99, 1_000));

        assertThat(RepeatedRefusals.among(refusals, NOW))
                .containsExactly(
                        new RepeatedRefusals.Problem(
                                "camera",
                                "It was disconnected 9 times for packet_too_large: why. Other"
                                        + " clients with that reason: 1",
                                "Raise limits.max-packet-size, or send smaller messages."));
    }

    private static Refusal refusal(String client, String reason, int count, long age) {
        return new Refusal(NOW - age, "connection", client, null, null, reason, "why", count, null);
    }
}
