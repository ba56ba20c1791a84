package io.rotamq.core.admin.loss;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import org.junit.jupiter.api.Test;

class RecentLossesTest {
    private static final LogSubject GROUP = LogSubject.of("group", "$share/g/t");

    private long now;
    private final RecentLosses losses = new RecentLosses(() -> now);
    private final Meter meter = new Meter();

    RecentLossesTest() {
        meter.reportLossesTo(losses);
    }

    @Test
    void aLossIsKeptForAnHourAfterItsLastMessage() {
        meter.drop(DropReason.BACKLOG_FULL, 2, GROUP, null);
        now = 1_000;
        meter.drop(DropReason.BACKLOG_FULL, GROUP);
        now += RecentLosses.KEPT_MILLIS - 1;
        assertThat(losses.list())
                .containsExactly(
                        new Loss(
                                DropReason.BACKLOG_FULL,
                                Loss.Kind.GROUP,
                                "$share/g/t",
                                3,
                                0,
                                1_000));
        now++;
        meter.drop(DropReason.BACKLOG_FULL, GROUP);
        assertThat(losses.list()).extracting(Loss::messages).containsExactly(1L);
        now += RecentLosses.KEPT_MILLIS;
        assertThat(losses.list()).isEmpty();
    }

    @Test
    void aFleetIsSummedAndHidesNoGroup() {
        for (int i = 0; i < 10_000; i++) {
            meter.drop(DropReason.QUEUE_FULL, LogSubject.of("client", i + "x".repeat(1_000)));
        }
        meter.drop(DropReason.GROUP_ENDED, GROUP);
        assertThat(losses.list()).hasSize(RecentLosses.MAX_NAMED + 2);
        assertThat(losses.list().stream().mapToLong(Loss::messages).sum()).isEqualTo(10_001);
        assertThat(losses.list())
                .extracting(Loss::name)
                .contains("$share/g/t")
                .allMatch(name -> name == null || name.length() < 300);

        losses.dismiss(0);
        meter.drop(DropReason.QUEUE_FULL, LogSubject.of("client", "next"));
        assertThat(losses.list()).extracting(Loss::name).containsExactly("next");
    }

    @Test
    void aDismissalSparesWhatWasLostSince() {
        meter.drop(DropReason.MEMORY, GROUP);
        now = 10;
        meter.drop(DropReason.GROUP_ENDED, GROUP);
        assertThat(losses.dismiss(5)).extracting(Loss::reason).containsExactly(DropReason.MEMORY);
        assertThat(losses.list()).extracting(Loss::reason).containsExactly(DropReason.GROUP_ENDED);
    }

    @Test
    void whatWasAskedForOrNeverPromisedIsNoLoss() {
        meter.drop(DropReason.EXPIRED, GROUP);
        meter.drop(DropReason.PURGED, GROUP);
        meter.dropWithoutLoss(DropReason.STORAGE, 1, GROUP, null);
        assertThat(losses.list()).isEmpty();
        assertThat(meter.dropped(DropReason.STORAGE)).isOne();
    }
}
