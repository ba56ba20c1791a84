package io.rotamq.core.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.membership.RemoteSession.Effect;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.WorkerRecord;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node believes of a worker on another one. */
class RemoteSessionTest {
    private static final int WINDOW = 3;

    private RemoteSession session;
    private long view;

    @BeforeEach
    void connect() {
        Peer peer = new Peer("N2");
        peer.record(new NodeRecord(1, "127.0.0.1:1", 1, "test", "", 0));
        peer.reachable(true);
        WorkerRecord record =
                new WorkerRecord(1, true, false, false, WINDOW, Long.MAX_VALUE, List.of());
        session = new RemoteSession(peer, "member", 1, record);
        session.syncWindow();
        for (int i = 0; i < WINDOW; i++) {
            view = session.window().claim();
        }
    }

    private int free() {
        return session.window().free();
    }

    @Test
    void followsWhatIsToldInAnswers() {
        assertThat(session.accepted(view, 2, 1)).isEqualTo(Effect.NOTHING);
        assertThat(session.accepted(view, 1, 2)).isEqualTo(Effect.NOTHING);
        assertThat(session.accepted(view, 0, 3)).isEqualTo(Effect.NOTHING);
        assertThat(free()).isZero();
        assertThat(session.updateCredit(3, 4)).isEqualTo(Effect.CREDIT);
        assertThat(free()).isEqualTo(3);
    }

    @Test
    void keepsRoomInMindThatIsToldBeforeEarlierAnswersAreLookedAt() {
        session.updateCredit(3, 4);
        assertThat(free()).isZero();
        assertThat(session.accepted(view, 2, 1)).isEqualTo(Effect.CREDIT);
        session.accepted(view, 1, 2);
        session.accepted(view, 0, 3);
        assertThat(free()).isEqualTo(3);
    }

    @Test
    void takesTheLatestAnswerWhicheverShardLooksFirst() {
        session.accepted(view, 0, 2);
        session.accepted(view, 3, 3);
        assertThat(session.accepted(view, 1, 1)).isEqualTo(Effect.NOTHING);
        assertThat(free()).isEqualTo(3);
        session.window().claim();
        assertThat(session.accepted(view, 0, 4)).isEqualTo(Effect.NOTHING);
        assertThat(free()).isZero();
    }

    @Test
    void goesOnAtOnceWhenRoomIsToldBeforeAnEarlierRefusalIsLookedAt() {
        session.accepted(view, 0, 1);
        session.accepted(view, 0, 2);
        session.returned(view);
        session.updateCredit(2, 4);
        assertThat(session.refused(view, 3)).isEqualTo(Effect.CREDIT);
        assertThat(session.window().epoch()).isGreaterThan(view);
        assertThat(free()).isEqualTo(2);
    }

    @Test
    void isStillThereWhenItIsBackBeforeItsAbsenceIsLookedAt() {
        session.accepted(view, 0, 1);
        session.accepted(view, 0, 2);
        session.returned(view);
        session.updateCredit(2, 4);
        assertThat(session.markOffline(view, 3)).isFalse();
        assertThat(session.isOnline()).isTrue();
        assertThat(free()).isEqualTo(2);
    }

    @Test
    void isAwayWhenNothingLaterIsTold() {
        session.accepted(view, 0, 1);
        session.accepted(view, 0, 2);
        session.returned(view);
        session.updateCredit(1, 3);
        session.window().claim();
        session.returned(view);
        assertThat(session.refused(view, 4)).isEqualTo(Effect.NOTHING);
        assertThat(free()).isZero();
        assertThat(session.markOffline(session.window().epoch(), 5)).isTrue();
        assertThat(session.isOnline()).isFalse();
    }

    @Test
    void isTriedAgainWhenNobodySaysThatItHasRoom() {
        for (int i = 1; i <= WINDOW; i++) {
            session.accepted(view, 0, i);
        }
        session.pause(view);
        assertThat(free()).isZero();
        Effect effect = Effect.NOTHING;
        for (int i = 0; i < 10 && effect == Effect.NOTHING; i++) {
            effect = session.probe();
        }
        assertThat(effect).isEqualTo(Effect.CREDIT);
        assertThat(free()).isOne();
    }
}
