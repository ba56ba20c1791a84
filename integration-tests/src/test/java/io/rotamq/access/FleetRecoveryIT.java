package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.access.HookService.Response;
import io.rotamq.server.cli.Cli;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A fleet comes back although its queue is longer than its devices are willing to wait. */
@Timeout(600)
class FleetRecoveryIT {
    private static final int DEVICES = 2_000;

    /**
     * With four calls at a time, the fleet needs ten seconds, and a device gives up after three.
     */
    private static final Duration LOGIN = Duration.ofMillis(20);

    private static String slowedBy(HookService service) {
        return "security.http: {max-concurrent: 4, timeout: 1m, login: {url: '%s'}}"
                .formatted(service.url());
    }

    private static Cli runFleet(int port) {
        String command =
                "bench fleet --json --keep --cuts 1 -u {id} -P secret --spread 2s --connect-timeout"
                        + " 3s --retry-delay 1s --recovery-timeout 2m --devices "
                        + DEVICES
                        + " 127.0.0.1:"
                        + port;
        return Cli.run(command.split(" "));
    }

    @Test
    void impatientDevicesAllComeBackAndFewLoginsAreWasted(@TempDir Path directory)
            throws Exception {
        try (HookService service = new HookService();
                ConfiguredBroker broker = new ConfiguredBroker(directory, slowedBy(service))) {
            service.answer(FleetRecoveryIT::allowSlowly);

            Cli run = runFleet(broker.port("mqtt"));

            assertThat(run.out()).as(run.err()).isNotEmpty();
            JsonNode result = JsonMapper.shared().readTree(run.out()).path("result");
            assertThat(result.path("errors")).isEmpty();
            assertThat(result.path("verifications").intValue()).isEqualTo(2);
            assertThat(result.path("events"))
                    .hasSize(2)
                    .allSatisfy(FleetRecoveryIT::allReturnedAfterSomeGaveUp);
            // Each device logs in twice. Few checks may go to devices that have given up.
            assertThat(service.requests.size()).isLessThan(2 * DEVICES * 3 / 2);
        }
    }

    private static Response allowSlowly(HookService.Request request) {
        LockSupport.parkNanos(LOGIN.toNanos());
        return new Response(204, "");
    }

    private static void allReturnedAfterSomeGaveUp(JsonNode event) {
        assertThat(event.path("returned").intValue()).isEqualTo(DEVICES);
        assertThat(event.at("/attempts/timed-out").intValue()).isPositive();
    }
}
