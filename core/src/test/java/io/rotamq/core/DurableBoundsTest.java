package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import org.junit.jupiter.api.Test;

/**
 * Bounds that were lowered between two starts: what is stored stays and works, new requests are
 * refused. And the bound of the age of what waits.
 */
class DurableBoundsTest {
    private static final String GROUP = "$share/g/t";
    private static final CoreSettings DEFAULTS = CoreSettings.defaults(2);

    private DurableBroker broker = new DurableBroker(DEFAULTS);

    private Peer subscriber(String id, String... filters) {
        Peer peer = broker.peer(0, id).connect();
        for (String filter : filters) {
            peer.subscribe(filter, 1);
        }
        broker.settle();
        assertThat(peer.news()).startsWith("NEW").doesNotContain("NO SUBACK");
        return peer;
    }

    private void publish(int number) {
        Peer p = broker.peer(1, "p").connect(false, 0, null);
        p.publish("t", 1, number);
        broker.settle();
        assertThat(p.news()).containsExactly("NEW", "PUBACK " + number);
        p.drop();
    }

    private Peer again(String id) {
        Peer peer = broker.peer(0, id).connect();
        broker.settle();
        return peer;
    }

    private static CoreSettings with(SharingSettings sharing) {
        return new CoreSettings(
                2, DEFAULTS.protocol(), DEFAULTS.limits(), DEFAULTS.sessions(), sharing);
    }

    private static CoreSettings exclusive() {
        return with(
                SharingSettings.of(
                        new GroupSettings(
                                "test",
                                Choice.of(StrategyName.EXCLUSIVE),
                                GroupSettings.DEFAULTS.offlineWorkers(),
                                GroupSettings.DEFAULTS.backlog(),
                                GroupSettings.DEFAULTS.maximumWorkers(),
                                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE))));
    }

    private static CoreSettings sessions(int maximumSubscriptions, long memory, long queuedAge) {
        CoreSettings.Limits l = DEFAULTS.limits();
        CoreSettings.Sessions s = DEFAULTS.sessions();
        return new CoreSettings(
                2,
                DEFAULTS.protocol(),
                new CoreSettings.Limits(
                        l.memory(),
                        l.mailbox(),
                        l.connectTimeout(),
                        maximumSubscriptions,
                        l.maximumClientIdLength(),
                        l.retainedMessages(),
                        l.retainedBytes(),
                        0),
                new CoreSettings.Sessions(
                        s.maximumExpiry(),
                        s.maximumInflight(),
                        s.maximumQueued(),
                        s.maximumQueuedBytes(),
                        queuedAge,
                        s.dropOldest(),
                        memory),
                DEFAULTS.sharing());
    }

    private long beyond() {
        return broker.node().total(Counter.SUBSCRIPTIONS_BEYOND);
    }

    @Test
    void aStoredSharedSubscriptionGoesOnWhenSharingIsSwitchedOff() {
        subscriber("a", GROUP).drop();
        publish(1);
        broker.crash(with(new SharingSettings(false, DEFAULTS.sharing().groups())));
        assertThat(beyond()).isEqualTo(1);
        publish(2);
        Peer a = again("a");
        assertThat(a.news()).containsExactly("RESUMED", "1/1/1", "2/1/2");
        a.puback(1);
        a.puback(2);
        broker.settle();
        Peer b = broker.peer(1, "b").connect();
        b.subscribe(GROUP, 1);
        broker.settle();
        assertThat(b.news()).containsExactly("NEW", "DISCONNECT");
        a.unsubscribe(GROUP);
        broker.settle();
        assertThat(broker.entries(Kind.BACKLOG)).isZero();
        assertThat(broker.entries(Kind.MESSAGE)).isZero();
        broker.crash();
        assertThat(beyond()).isZero();
    }

    @Test
    void storedWorkersStayWhenTheGroupBecomesExclusive() {
        subscriber("a", GROUP);
        subscriber("b", GROUP).drop();
        publish(1);
        broker.crash(exclusive());
        assertThat(beyond()).isEqualTo(1);
        publish(2);
        Peer b = again("b");
        assertThat(b.news()).containsExactly("RESUMED", "1/1/1", "2/1/2");
        Peer c = broker.peer(1, "c").connect();
        c.subscribe(GROUP, 1);
        broker.settle();
        assertThat(c.news()).containsExactly("NEW", "NO SUBACK");
        b.drop();
        broker.settle();
        assertThat(again("a").news()).containsExactly("RESUMED", "1/1/2", "2/1/3");
    }

    @Test
    void storedSubscriptionsStayWhenBoundsOfSessionsAreLowered() {
        subscriber("a", "t", "u", GROUP).drop();
        broker.crash(sessions(1, 1, 0));
        assertThat(beyond()).isEqualTo(3);
        assertThat(broker.entries(Kind.SUBSCRIPTION)).isEqualTo(3);
        Peer a = again("a");
        a.subscribe("w", 1);
        broker.settle();
        assertThat(a.news()).containsExactly("RESUMED", "NO SUBACK");
        broker.crash(DEFAULTS);
        assertThat(beyond()).isZero();
        publish(1);
        assertThat(again("a").news()).containsExactly("RESUMED", "1/1/1", "1/1/2");
    }

    @Test
    void whatWaitedTooLongIsDroppedAndTheTimeOfStandstillCounts() {
        broker = new DurableBroker(sessions(100, 1 << 20, 60_000));
        subscriber("a", "t").drop();
        subscriber("b", "t").drop();
        publish(1);
        broker.pass(30_000);
        publish(2);
        broker.crash(40_000);
        assertThat(again("a").news()).containsExactly("RESUMED", "2/1/1");
        assertThat(broker.node().dropped(DropReason.QUEUED_TOO_LONG)).isEqualTo(1);
        broker.pass(21_000);
        broker.settle();
        assertThat(broker.node().dropped(DropReason.QUEUED_TOO_LONG)).isEqualTo(3);
        assertThat(broker.entries(Kind.DELIVERY)).isEqualTo(1);
        assertThat(again("b").news()).containsExactly("RESUMED");
    }
}
