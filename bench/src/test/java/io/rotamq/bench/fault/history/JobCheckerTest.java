package io.rotamq.bench.fault.history;

import static io.rotamq.bench.fault.history.Event.Attempt.Stage.BEGAN;
import static io.rotamq.bench.fault.history.Event.Attempt.Stage.RETURNED;
import static io.rotamq.bench.fault.history.Event.Attempt.Stage.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The promises of leases, against histories that break each and similar ones that do not. */
class JobCheckerTest {
    private static final Subscription LONG =
            new Subscription("long", "t", 0, 1, Subscription.Order.STREAM, true);
    private static final Subscription SHORT =
            new Subscription("short", "t", 0, 1, Subscription.Order.STREAM);
    private static final MessageId A1 = new MessageId("t/a", 1);
    private static final MessageId A2 = new MessageId("t/a", 2);

    private final Checker checker = new Checker(List.of(LONG, SHORT));

    JobCheckerTest() {
        for (MessageId message : List.of(A1, A2)) {
            checker.accept(new Event.Sent(message, 0));
            checker.accept(new Event.Acknowledged(message));
        }
    }

    @Test
    void aJobIsMissingUntilItsHandlerHasReturned() {
        report(SHORT, "w1", A1, 1, BEGAN, RETURNED);
        report(SHORT, "w1", A2, 1, BEGAN);

        assertThat(checker.missing(SHORT, checker.mark())).containsExactly(A2);
    }

    @Test
    void findsTwoAttemptsOfAKeyAtOnce() {
        report(SHORT, "w1", A1, 1, BEGAN);
        report(LONG, "w3", A1, 1, BEGAN);
        report(SHORT, "w2", A1, 2, BEGAN);

        assertThat(checker.violations())
                .singleElement()
                .asString()
                .startsWith("a key runs twice at once");
    }

    @Test
    void aJobMayRunAgainOnceItWasStoppedOrItsWorkerHasExited() {
        report(SHORT, "w1", A1, 1, BEGAN, STOPPED);
        report(SHORT, "w2", A1, 2, BEGAN);
        checker.accept(new Event.WorkerExited("w2"));
        report(SHORT, "w1", A1, 3, BEGAN, RETURNED);
        report(LONG, "w3", A1, 1, BEGAN, RETURNED);
        checker.accept(new Event.WorkerExited("w3"));
        report(LONG, "w4", A1, 1, BEGAN);

        assertThat(checker.violations()).isEmpty();
    }

    @Test
    void findsAStopALostAttemptAndARepeatWithinALease() {
        report(LONG, "w1", A1, 1, BEGAN, STOPPED);
        report(LONG, "w1", A1, 2, BEGAN, RETURNED);
        report(LONG, "w2", A1, 1, BEGAN);

        assertThat(checker.violations())
                .map(each -> each.substring(0, each.indexOf(':')))
                .containsExactly(
                        "a job was stopped within its lease",
                        "a job lost an attempt within its lease",
                        "a job that returned at w1 runs again");
    }

    private void report(
            Subscription group,
            String worker,
            MessageId message,
            int number,
            Event.Attempt.Stage... stages) {
        for (Event.Attempt.Stage stage : stages) {
            checker.accept(
                    new Event.Attempt(
                            stage, group.name(), worker, message.toString(), message, number));
        }
    }
}
