package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import org.junit.jupiter.api.Test;

/** A session that goes on at another node: what the old one packs, and what the new one does. */
class SessionSnapshotsTest {
    private final DurableBroker here = new DurableBroker(2);
    private final DurableBroker there = new DurableBroker(2);

    private SessionEntry entry(DurableBroker broker, String id) {
        for (int i = 0; i < 2; i++) {
            SessionEntry found = NodeInternals.lifecycle(broker.shard(i)).find(id);
            if (found != null) {
                return found;
            }
        }
        throw new AssertionError("no session of " + id);
    }

    private SessionEntry pack(String id) {
        SessionEntry leaving = entry(here, id);
        NodeInternals.lifecycle(here.shard(leaving.session().shard())).evict(leaving);
        leaving.migrationState(MigrationState.TRANSFERRED);
        SessionSnapshot sent =
                NodeInternals.snapshots(here.shard(leaving.session().shard())).snapshot(leaving);
        SessionSnapshot arrived = SessionSnapshot.of(sent.items());
        assertThat(arrived.toString()).isEqualTo(sent.toString());
        assertThat(NodeInternals.directory(there.node()).claim(id, 1)).isEqualTo(1);
        SessionEntry frozen = NodeInternals.snapshots(there.shard(1)).loadFrozen(arrived, "n1");
        frozen.migrationState(MigrationState.LOCAL);
        frozen.session().transfer().unfreeze();
        return leaving;
    }

    /** What came meanwhile follows, and nothing stays. */
    private void follow(SessionEntry leaving) {
        SessionSnapshots from = NodeInternals.snapshots(here.shard(leaving.session().shard()));
        leaving.session().transfer().snapshotAccepted();
        SessionSnapshot rest =
                SessionSnapshot.of(
                        from.copyQueued(leaving)
                                .messages()
                                .withForwarding(SessionSnapshot.Forwarding.ENDED)
                                .items());
        NodeInternals.snapshots(there.shard(1))
                .loadQueued(entry(there, leaving.session().clientId()), rest, "n1");
        from.copyQueued(leaving).remove().run();
        from.deleteMoved(leaving);
        here.settle();
        there.settle();
    }

    private Peer publisher(DurableBroker broker) {
        Peer p = broker.peer(0, "p").connect(false, 0, null);
        broker.settle();
        p.news();
        return p;
    }

    @Test
    void whatIsInFlightAndWhatWaitsGoesOnWithItsIdentifiersAndInOrder() {
        Peer a = here.peer(0, "a").connect();
        a.subscribe("t/#", 2);
        here.settle();
        Peer p = publisher(here);
        p.publish("t/1", 1, 1);
        p.publish("t/2", 2, 2);
        p.publish("t/3", 2, 3);
        here.settle();
        a.pubrec(3);
        here.settle();
        assertThat(a.news())
                .containsExactly("NEW", "SUBACK", "1/1/1", "2/2/2", "3/2/3", "PUBREL 3");
        a.drop();
        p.publish("t/4", 1, 4);
        here.settle();

        follow(pack("a"));
        assertThat(here.entries(Kind.SESSION)).isZero();
        assertThat(here.entries(Kind.MESSAGE)).isZero();
        assertThat(here.entries(Kind.DELIVERY)).isZero();
        Peer again = there.peer(1, "a").connect();
        there.settle();
        assertThat(again.news())
                .containsExactlyInAnyOrder("RESUMED", "PUBREL 3", "1/1/1!", "2/2/2!", "4/1/4");
        publisher(there).publish("t/5", 1, 5);
        there.settle();
        assertThat(again.news()).containsExactly("5/1/5");
    }

    @Test
    void itSurvivesACrashOfTheNewNode() {
        Peer a = here.peer(0, "a").connect();
        a.subscribe("t", 2);
        a.publish("u", 2, 7);
        here.settle();
        a.drop();
        Peer p = publisher(here);
        p.publish("t", 1, 1);
        p.publish("t", 2, 2);
        here.settle();
        follow(pack("a"));
        there.crash();
        Peer again = there.peer(0, "a").connect();
        there.settle();
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1", "2/2/2");
        again.pubrel(7);
        there.settle();
        assertThat(again.news()).containsExactly("PUBCOMP 7");
    }

    @Test
    void whatComesMeanwhileFollows() {
        here.peer(0, "a").connect().subscribe("t", 1);
        here.settle();
        Peer p = publisher(here);
        SessionEntry leaving = pack("a");
        p.publish("t", 1, 1);
        p.publish("t", 1, 2);
        here.settle();
        follow(leaving);
        Peer again = there.peer(1, "a").connect();
        there.settle();
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1", "2/1/2");
    }

    @Test
    void aWorkerOfAGroupTakesItsShareWithItAndStaysAWorker() {
        Peer a = here.peer(0, "a").connect();
        a.subscribe("$share/g/t", 1);
        Peer b = here.peer(1, "b").connect();
        here.settle();
        publisher(here).publish("t", 1, 1);
        here.settle();
        assertThat(a.news()).containsExactly("NEW", "SUBACK", "1/1/1");
        b.subscribe("$share/g/t", 1);
        here.settle();
        assertThat(b.news()).containsExactly("NEW", "SUBACK");
        follow(pack("a"));
        assertThat(a.isClosed()).isTrue();
        assertThat(b.news()).isEmpty();
        assertThat(there.node().groups()).isEqualTo(1);
        Peer again = there.peer(1, "a").connect();
        there.settle();
        assertThat(again.news()).containsExactly("RESUMED", "1/1/1!");
        publisher(there).publish("t", 1, 2);
        there.settle();
        assertThat(again.news()).containsExactly("2/1/2");
    }

    @Test
    void aSessionThatNobodyTookInIsOver() {
        Peer a = here.peer(0, "a").connect();
        a.subscribe("$share/g/t", 1);
        here.settle();
        publisher(here).publish("t", 1, 1);
        Peer b = here.peer(1, "b").connect();
        b.subscribe("$share/g/t", 1);
        here.settle();
        b.news();
        SessionEntry leaving = entry(here, "a");
        SessionLifecycle from = NodeInternals.lifecycle(here.shard(leaving.session().shard()));
        from.evict(leaving);
        NodeInternals.snapshots(here.shard(leaving.session().shard())).snapshot(leaving);
        from.endEvicted(leaving);
        here.settle();
        assertThat(b.news()).containsExactly("1/1/1");
        assertThat(here.entries(Kind.SESSION)).isEqualTo(1);
    }
}
