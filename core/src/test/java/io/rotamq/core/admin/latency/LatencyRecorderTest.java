package io.rotamq.core.admin.latency;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyRecorderTest {
    @Test
    void sumsShardsIntoBucketsWithInclusiveBounds() {
        LatencyRecorder first = new LatencyRecorder();
        LatencyRecorder second = new LatencyRecorder();
        List.of(-1, 0, 1, 2, 3, 4, 5).forEach(millis -> first.record(Latency.ACK, millis));
        List.of(4, 65_536, 65_537).forEach(millis -> second.record(Latency.ACK, millis));
        Histogram total = LatencyRecorder.total(Latency.ACK, List.of(first, second));
        assertThat(total.counts()).startsWith(3, 1, 3, 1, 0).endsWith(0, 1, 1);
        assertThat(total.sumMillis()).isEqualTo(131_092);
        assertThat(LatencyRecorder.total(Latency.COMMIT, List.of(first, second)).count()).isZero();
    }
}
