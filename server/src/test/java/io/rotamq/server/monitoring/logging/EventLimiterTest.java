package io.rotamq.server.monitoring.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LogSubject;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventLimiterTest {
    private final List<String> lines = new ArrayList<>();
    private final EventLimiter limiter = new EventLimiter(EventType.warning("refused"), lines::add);

    private void report(String client) {
        limiter.report(LogSubject.of("client", client), 1, null);
    }

    @Test
    void summarisesAReconnectLoopWithoutHidingOtherClients() {
        for (int port = 1; port <= 1_000; port++) {
            limiter.report(
                    new Identity("a", "u", new ConnectionInfo("mqtt", "[::1]:" + port, null)),
                    1,
                    "why");
        }
        report("b");
        limiter.endInterval();

        assertThat(lines)
                .containsExactly(
                        "refused client=\"a\" user=\"u\" address=\"[::1]:1\" detail=\"why\"",
                        "refused client=\"b\"",
                        "refused client=\"a\" user=\"u\" address=\"[::1]:1\" repeated=999");
    }

    @Test
    void boundsTheLinesOfManyClientsAndMakesRoomInTheNextInterval() {
        for (int i = 0; i < EventLimiter.MAX_SUBJECTS + 500; i++) {
            report("c" + i);
            report("c" + i);
        }
        limiter.endInterval();
        report("next");

        assertThat(lines)
                .hasSize(2 * EventLimiter.MAX_SUBJECTS + 2)
                .endsWith("refused suppressed=1000", "refused client=\"next\"");
    }

    @Test
    void clientTextCannotForgeAFieldOrALine() {
        report("x\" user=\"admin\\\n" + (char) 0x1B + (char) 0x202E + "ü");
        report("y".repeat(60_000));

        assertThat(lines.getFirst())
                .isEqualTo("refused client=\"x\\\" user=\\\"admin\\\\\\u000a\\u001b\\u202eü\"");
        assertThat(lines.getLast()).hasSizeLessThan(400).endsWith("...\"");
    }
}
