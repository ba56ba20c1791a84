package io.rotamq.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Target;
import io.rotamq.tools.client.BrokerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UsageIT {
    private record ThisJvm(String name, BrokerAddress address, List<Long> pids, List<Node> nodes)
            implements Target {}

    @Test
    void cpuTimeIncludesTheCompilersShare() throws IOException {
        ProcessHandle self = ProcessHandle.current();
        Duration wholeProcess = self.info().totalCpuDuration().orElseThrow();

        Usage usage =
                Usage.before(
                        new ThisJvm(
                                "test",
                                new BrokerAddress("127.0.0.1", 1),
                                List.of(self.pid()),
                                List.of()));

        assertThat(Math.round(usage.cpuSeconds() * 1_000))
                .isGreaterThanOrEqualTo(wholeProcess.toMillis());
        assertThat(usage.jitSeconds()).isPositive().isLessThan(usage.cpuSeconds());
    }
}
