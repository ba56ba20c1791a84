package io.rotamq.worker.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.worker.ledger.Explanation.Anomaly;
import io.rotamq.worker.ledger.Explanation.Copy;
import io.rotamq.worker.ledger.LedgerEntry.State;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionLedgerTest {
    private final SubscriptionLedger ledger = new SubscriptionLedger(100);
    private int events;

    @BeforeEach
    void connect() {
        ledger.connected(false, true);
    }

    private void subscribe(String filter, int identifier) {
        ledger.subscribed(
                ledger.subscribing(Subscription.of(filter).withIdentifier(identifier)), 1);
    }

    private Explanation fresh(Integer... identifiers) {
        return ledger.received(
                "e" + ++events, "a/b", new PacketInfo(events, false, List.of(identifiers)));
    }

    private Explanation again(int packetId, boolean dup, Integer... identifiers) {
        return ledger.received("same", "a/b", new PacketInfo(packetId, dup, List.of(identifiers)));
    }

    private static List<String> filters(Explanation explanation) {
        assertThat(explanation.anomalies()).isEmpty();
        return explanation.subscriptions().stream()
                .map(entry -> entry.subscription().filter())
                .sorted()
                .toList();
    }

    @Test
    void keepsTheSubackResultOfEachFilter() {
        Subscription downgraded = new Subscription("a/+", 7, 2, true, true, 2);
        LedgerEntry first = ledger.subscribing(downgraded);
        LedgerEntry second = ledger.subscribing(Subscription.of("b"));
        ledger.subscribed(first, 1);
        ledger.subscribed(second, 0x87);
        assertThat(ledger.entries())
                .containsExactly(
                        new LedgerEntry(downgraded, 1, State.ACTIVE, 1),
                        new LedgerEntry(Subscription.of("b"), 1, State.REFUSED, 0x87));
        assertThat(ledger.entries()).extracting(LedgerEntry::grantedQos).containsExactly(1, -1);
    }

    @Test
    void refusesAnIdentifierThatTheServerDoesNotSupport() {
        ledger.connected(false, false);
        assertThatThrownBy(() -> subscribe("a/b", 7)).hasMessageContaining("does not support");
    }

    @Test
    void acceptsAPublishBeforeItsSuback() {
        ledger.subscribing(Subscription.of("a/#").withIdentifier(7));
        assertThat(filters(fresh(7))).containsExactly("a/#");
    }

    @Test
    void keepsRepeatedIdentifiers() {
        subscribe("a/+", 7);
        subscribe("a/#", 7);
        assertThat(filters(fresh(7, 7))).containsExactly("a/#", "a/+");
        assertThat(fresh(7, 7, 7).anomalies()).containsExactly(Anomaly.UNKNOWN_IDENTIFIER);
        assertThat(fresh().anomalies()).containsExactly(Anomaly.MISSING_IDENTIFIER);
    }

    @Test
    void allowsTheOldOrNewIdentifierButNoReturnToTheOld() {
        subscribe("a/+", 7);
        subscribe("a/+", 8);
        assertThat(fresh(7).anomalies()).isEmpty();
        assertThat(fresh(8).subscriptions()).extracting(LedgerEntry::generation).containsExactly(2);
        assertThat(fresh(7).anomalies()).containsExactly(Anomaly.STALE_IDENTIFIER);
        subscribe("a/+", 0);
        assertThat(fresh(8).anomalies()).isEmpty();
        assertThat(fresh().anomalies()).isEmpty();
        assertThat(fresh(8).anomalies()).containsExactly(Anomaly.STALE_IDENTIFIER);
    }

    @Test
    void anIdentifierSharedWithAnotherFilterDoesNotEndTheOldOne() {
        subscribe("a/+", 7);
        subscribe("a/#", 8);
        subscribe("a/+", 8);
        assertThat(fresh(8).anomalies()).isEmpty();
        assertThat(filters(fresh(8, 7))).containsExactly("a/#", "a/+");
        assertThat(fresh(8, 8).anomalies()).isEmpty();
        assertThat(fresh(8, 7).anomalies()).containsExactly(Anomaly.STALE_IDENTIFIER);
    }

    @Test
    void refusedReplacementsLeaveTheSubscriptionInForce() {
        subscribe("a/+", 7);
        for (int i = 0; i < 100; i++) {
            ledger.subscribed(ledger.subscribing(Subscription.of("a/+").withIdentifier(8)), 0x97);
        }
        assertThat(ledger.entries()).hasSize(32);
        assertThat(fresh(8).anomalies()).containsExactly(Anomaly.UNKNOWN_IDENTIFIER);
        assertThat(filters(fresh(7))).containsExactly("a/+");
    }

    @Test
    void eachSubscriptionExplainsOneCopy() {
        subscribe("a/+", 7);
        subscribe("a/#", 7);
        assertThat(again(1, false, 7).copy()).isEqualTo(Copy.FIRST);
        assertThat(again(2, false, 7).copy()).isEqualTo(Copy.OVERLAP);
        assertThat(again(3, false, 7).copy()).isEqualTo(Copy.UNEXPLAINED);
    }

    @ParameterizedTest
    @CsvSource({
        "resumed,1,true,RETRANSMISSION",
        "resumed,2,true,UNEXPLAINED",
        "resumed,1,false,UNEXPLAINED",
        "live,1,true,UNEXPLAINED",
        "new,1,true,UNEXPLAINED"
    })
    void aRetransmissionNeedsThePacketIdDupAndAResumedSession(
            String session, int packetId, boolean dup, Copy expected) {
        subscribe("a/+", 7);
        again(1, false, 7);
        if (!session.equals("live")) {
            ledger.connected(session.equals("resumed"), true);
            subscribe("a/+", 7);
        }
        assertThat(again(packetId, dup, 7).copy()).isEqualTo(expected);
    }

    @Test
    void aRetransmissionMayCarryAReplacedIdentifier() {
        subscribe("a/+", 7);
        again(50, false, 7);
        subscribe("a/+", 8);
        fresh(8);
        ledger.connected(true, true);
        assertThat(filters(again(50, true, 7))).containsExactly("a/+");
    }

    @Test
    void hiddenFieldsAreNotGuessed() {
        subscribe("a/+", 7);
        assertThat(filters(ledger.received("e", "a/b", PacketInfo.HIDDEN))).containsExactly("a/+");
        ledger.connected(true, true);
        assertThat(ledger.received("e", "a/b", PacketInfo.HIDDEN).copy())
                .isEqualTo(Copy.INDETERMINATE);
    }

    @Test
    void aBufferedMessageMayFollowTheUnsubackButNotTheSession() {
        subscribe("a/+", 7);
        ledger.unsubscribed("a/+");
        assertThat(fresh(7).subscriptions())
                .extracting(LedgerEntry::state)
                .containsExactly(State.REMOVED);
        ledger.connected(false, true);
        assertThat(fresh(7).anomalies()).containsExactly(Anomaly.NO_SUBSCRIPTION);
    }

    @Test
    void forgetsTheOldestEvents() {
        again(1, false);
        IntStream.range(0, 100).forEach(i -> fresh());
        assertThat(again(1, false).copy()).isEqualTo(Copy.FIRST);
    }

    @ParameterizedTest
    @CsvSource({
        "$share/g/a/+,a/b,1",
        "a/#,a,1",
        "a/+,a,0",
        "a/+,a/,1",
        "a,a/b,0",
        "'#',$SYS/x,0",
        "$share/g/+/x,$SYS/x,0",
        "$SYS/#,$SYS/x,1"
    })
    void matchesByTopicWithoutIdentifiers(String filter, String topic, int matches) {
        subscribe(filter, 0);
        assertThat(ledger.received("e", topic, new PacketInfo(1, false, List.of())).subscriptions())
                .hasSize(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/#/b", "a+", "$share/g", "$share//a", "$share/g/", "$share/+/a"})
    void refusesAnInvalidFilter(String filter) {
        assertThatThrownBy(() -> Subscription.of(filter))
                .hasMessageContaining("invalid topic filter");
    }
}
