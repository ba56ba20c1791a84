package io.rotamq.bench.fault.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker against histories that break each guarantee, and similar ones that do not. */
class CheckerTest {
    private static final Subscription STREAM =
            new Subscription("stream", "t", 2, 1, Subscription.Order.STREAM);
    private static final Subscription KEYED =
            new Subscription("keyed", "t", 2, 1, Subscription.Order.PER_CONNECTION);
    private static final Subscription QOS2 =
            new Subscription("qos2", "t", 1, 2, Subscription.Order.NONE);
    private static final MessageId A1 = new MessageId("t/a", 1);
    private static final MessageId A2 = new MessageId("t/a", 2);
    private static final MessageId B1 = new MessageId("t/b", 1);

    private final Checker checker = new Checker(List.of(STREAM, KEYED, QOS2));

    @Test
    void anAcknowledgedMessageIsMissingForEachSubscriptionThatLacksIt() {
        publish(0, A1, A2, new MessageId("other/a", 1));
        int mark = checker.mark();
        publish(0, B1);
        deliver(STREAM, A2);

        assertThat(checker.missing(STREAM, mark)).containsExactly(A1);
        assertThat(checker.missing(KEYED, mark)).containsExactly(A1, A2);
        assertThat(checker.stalledKeys(mark)).containsExactly("other/a", "t/a");
    }

    @Test
    void aRestoreOwesWhatWasAcknowledgedBeforeItsBackupBeganAndAfterTheRestore() {
        publish(0, A1);
        int backup = checker.mark();
        publish(0, A2);
        checker.accept(new Event.Restored(backup));
        publish(1, B1);

        assertThat(checker.missing(KEYED, checker.mark())).containsExactly(A1, B1);
    }

    @Test
    void aDeliveryMayPrecedeItsAcknowledgement() {
        checker.accept(new Event.Sent(A1, 0));
        deliver(STREAM, A1);
        checker.accept(new Event.Acknowledged(A1));

        assertThat(checker.missing(STREAM, checker.mark())).isEmpty();
    }

    @Test
    void anUnacknowledgedMessageMayComeLateOrNever() {
        checker.accept(new Event.Sent(A1, 0));
        checker.accept(new Event.Sent(B1, 0));
        publish(0, A2);
        deliver(STREAM, A2, A1);

        assertThat(checker.violations()).isEmpty();
        assertThat(checker.missing(STREAM, checker.mark())).isEmpty();
        assertThat(checker.stalledKeys(0)).containsExactly("t/b");
    }

    @Test
    void findsReorderingWithinAKeyWhereOrderIsPromised() {
        publish(0, B1, A1, A2);
        deliver(KEYED, A2, B1, A1);
        deliver(QOS2, A2, A1);

        assertThat(checker.violations()).containsExactly("out of order: keyed got t/a#1 after #2");
    }

    @Test
    void onlyAStreamKeepsOrderAcrossConnections() {
        publish(0, A1);
        publish(1, A2);
        deliver(KEYED, A2, A1);
        deliver(STREAM, A2, A1);

        assertThat(checker.violations()).containsExactly("out of order: stream got t/a#1 after #2");
    }

    @Test
    void onlyQos2ForbidsRedelivery() {
        publish(0, A1, A2);
        deliver(STREAM, A1, A2, A1);
        deliver(QOS2, A1, A2, A1);

        assertThat(checker.violations()).containsExactly("QoS 2 duplicated: qos2 got t/a#1");
    }

    @Test
    void everyOffsetHoldsOneMessage() {
        publish(0, A1, B1);
        checker.accept(new Event.Delivered("stream", "c", A1, "0/7"));
        checker.accept(new Event.Delivered("stream", "c", B1, "1/7"));
        checker.accept(new Event.Delivered("stream", "c", B1, "0/7"));
        checker.accept(new Event.Delivered("stream", "c", B1, null));

        assertThat(checker.violations())
                .containsExactly(
                        "offset reused: c got t/b#1 at 0/7, which held t/a#1",
                        "no offset: c got t/b#1");
    }

    @Test
    void findsALostSessionAndAMessageThatNobodySent() {
        checker.accept(new Event.Connected("c", "N1", false, false));
        checker.accept(new Event.Connected("c", "N2", true, true));
        checker.accept(new Event.Connected("c", "N3", true, false));
        deliver(KEYED, A1);

        assertThat(checker.violations())
                .containsExactly("session lost: c at N3", "unexpected message: keyed got t/a#1");
    }

    private void publish(int connection, MessageId... messages) {
        for (MessageId message : messages) {
            checker.accept(new Event.Sent(message, connection));
            checker.accept(new Event.Acknowledged(message));
        }
    }

    private void deliver(Subscription to, MessageId... messages) {
        for (MessageId message : messages) {
            checker.accept(new Event.Delivered(to.name(), to.name(), message, message.toString()));
        }
    }
}
