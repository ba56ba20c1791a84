package io.rotamq.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WriteGateTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final WriteGate gate = new WriteGate();
    private final AtomicLong passed = new AtomicLong();

    private void writeFive() {
        for (long position = 1; position <= 5; position++) {
            gate.pass(position);
            passed.set(position);
        }
    }

    private void awaitHeldAfter(long position, Thread writer) {
        await().until(() ->
                passed.get() == position && writer.getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void holdsBackWhatFollowsTheAllowedPositionUntilThePauseEnds() throws InterruptedException {
        WriteGate.Pause pause = gate.pause(LONG);
        Thread writer = Thread.ofPlatform().start(this::writeFive);
        awaitHeldAfter(0, writer);

        assertThat(pause.extend(3, LONG)).isTrue();
        awaitHeldAfter(3, writer);
        assertThatThrownBy(() -> gate.pause(LONG)).hasMessageContaining("another backup");

        pause.close();
        writer.join();
        assertThat(passed).hasValue(5);
    }

    @Test
    void aPauseEndsByItselfAndCannotBeTakenUpAgain() {
        WriteGate.Pause forgotten = gate.pause(Duration.ofMillis(20));

        writeFive();

        assertThat(forgotten.extend(9, LONG)).isFalse();
        WriteGate.Pause next = gate.pause(LONG);
        forgotten.close();
        assertThatThrownBy(() -> gate.pause(LONG)).hasMessageContaining("another backup");
        assertThat(next.isInForce()).isTrue();
    }
}
