package io.rotamq.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.runner.handler.Outcome;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SuspectsTest {
    private static final Outcome.Ambiguous NOT_FOUND =
            new Outcome.Ambiguous("404", new Outcome.Dead("404"), false);
    private static final Outcome.Ambiguous FORBIDDEN =
            new Outcome.Ambiguous("403", new Outcome.Retry("403", null), false);

    private long nanos;
    private final Suspects suspects = new Suspects(() -> nanos);

    @Test
    void aJobIsAtFaultIfItFailsAgainAfterALaterOneSucceeded() {
        assertThat(blames("bad", NOT_FOUND)).isFalse();
        suspects.succeeded(suspects.nextRun());

        assertThat(blames("bad", NOT_FOUND)).isTrue();
    }

    @Test
    void aRunThatBeganBeforeTheFailureProvesNothing() {
        long failing = suspects.nextRun();
        long older = suspects.nextRun();
        suspects.failed("job", failing, NOT_FOUND);
        suspects.succeeded(older);

        assertThat(blames("job", NOT_FOUND)).isFalse();
    }

    @Test
    void aSuspectThatSucceedsClearsTheOthersBeforeTheNextOutage() {
        blames("a", NOT_FOUND);
        blames("b", NOT_FOUND);
        suspects.succeeded(suspects.nextRun());
        suspects.clear("a");

        assertThat(blames("b", NOT_FOUND)).isFalse();
    }

    @Test
    void aJobWithNothingToCompareStopsBlockingItsKeyAndEachNextOneWaitsLonger() {
        for (int job = 0; job < 3; job++) {
            blames(job, NOT_FOUND);
            pass(Suspects.PATIENCE.multipliedBy(1L << job).minusMillis(1));
            assertThat(blames(job, NOT_FOUND)).isFalse();
            pass(Duration.ofMillis(1));
            assertThat(blames(job, NOT_FOUND)).isTrue();
        }
    }

    @Test
    void aBacklogOutlastsAWeekOfNotFound() {
        IntStream.range(0, 20).forEach(job -> blames(job, NOT_FOUND));
        pass(Duration.ofDays(7));

        assertThat(IntStream.range(0, 20)).noneMatch(job -> blames(job, NOT_FOUND));
    }

    @Test
    void timeAloneNeverBlamesAJobForRefusedCredentials() {
        blames("job", FORBIDDEN);
        pass(Duration.ofDays(7));

        assertThat(blames("job", FORBIDDEN)).isFalse();
    }

    private boolean blames(Object job, Outcome.Ambiguous failure) {
        return suspects.failed(job, suspects.nextRun(), failure);
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }
}
