package io.rotamq.core.admin.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.EventLog;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TracerTest {
    private long now;
    private final Tracer tracer = new Tracer(() -> now, () -> now);
    private final Meter meter = new Meter(EventLog.NONE, tracer);

    private Trace start() {
        assertThat(
                        tracer.start(
                                new Trace.Spec(
                                        "t",
                                        0,
                                        new Trace.Scope("c", null, null),
                                        10,
                                        1_000,
                                        false)))
                .isTrue();
        return tracer.find("t");
    }

    @Test
    void tracesEveryDropThatIsCounted() {
        Trace trace = start();
        for (DropReason reason : DropReason.values()) {
            meter.drop(reason, LogSubject.of("client", "c"));
            meter.drop(reason, LogSubject.of("client", "other"));
        }
        assertThat(trace.read(0, 100).events())
                .map(event -> event.fields().get(TraceEvent.Field.REASON))
                .isEqualTo(Arrays.stream(DropReason.values()).map(DropReason::label).toList());
    }

    @Test
    void switchesOffAtTheDeadlineAndForgetsLater() {
        Trace trace = start();
        now = 10_000;
        meter.drop(DropReason.OFFLINE, LogSubject.of("client", "c"));
        tracer.refresh();
        assertThat(tracer.isOn()).isFalse();
        assertThat(trace.read(0, 1)).isEqualTo(new Trace.Page(List.of(), 0, Trace.End.TIME));
        now += 15 * 60_000;
        assertThat(tracer.all()).isEmpty();
    }

    @Test
    void boundsTheBytesOfATraceAndOfAPage() {
        Trace trace = start();
        TopicName topic = TopicName.of("t".repeat(65_000));
        for (int i = 0; i < 300; i++) {
            meter.drop(DropReason.OFFLINE, 1, LogSubject.of("client", "c"), topic);
        }
        assertThat(tracer.isOn()).isFalse();
        assertThat(trace.read(0, 1_000).end()).isEqualTo(Trace.End.BYTES);
        assertThat(trace.read(0, 1_000).events()).hasSizeBetween(1, 10);
    }
}
