package io.rotamq.server.listener.admission;

import static io.rotamq.server.listener.admission.Admission.FEWEST_SESSIONS_PER_SHARD;
import static io.rotamq.server.listener.admission.Admission.MAXIMUM_WAIT_MILLIS;
import static io.rotamq.server.listener.admission.Admission.MOST_SESSIONS_PER_SHARD;
import static io.rotamq.server.listener.admission.Admission.SLOW_CONNECT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.connection.ratelimit.Rate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order and the bounds of admission, on a clock that the test moves. */
class AdmissionTest {

    private long now;
    private final Admission admission = new Admission(1, () -> now);
    private final List<Client> admitted = new ArrayList<>();

    private final class Client implements AdmissionRequest.Holder {
        final AdmissionRequest request = new AdmissionRequest();
        final String id;
        boolean blocked;
        boolean leftMessages;
        Stage turnedAwayAt;

        Client(String id) {
            this.id = id;
        }

        Client enter(Stage stage, Priority priority) {
            if (admission.enter(request, this, stage, priority)) {
                admitted();
            }
            return this;
        }

        void leave() {
            admission.leave(request);
        }

        @Override
        public void admitted() {
            admitted.add(this);
        }

        @Override
        public void turnedAway(Stage stage) {
            turnedAwayAt = stage;
        }

        @Override
        public String clientId() {
            return id;
        }

        @Override
        public boolean hasLeftMessages() {
            return leftMessages;
        }

        @Override
        public boolean isBlocked() {
            return blocked;
        }
    }

    private Client enter(String id, Stage stage) {
        return new Client(id).enter(stage, Priority.NEW);
    }

    private List<Client> enter(int count, String prefix, Stage stage) {
        return IntStream.range(0, count).mapToObj(i -> enter(prefix + i, stage)).toList();
    }

    private StageStatus status(Stage stage) {
        return admission.status().stream()
                .filter(each -> each.stage() == stage)
                .findAny()
                .orElseThrow();
    }

    private void pass(long millis) {
        now += millis;
        admission.tick();
    }

    /** Finishes one password check after the other, and returns who had them. */
    private List<String> serve(int count) {
        int before = admitted.size();
        IntStream.range(0, count).forEach(_ -> admitted.getLast().leave());
        return admitted.stream().skip(before).map(client -> client.id).toList();
    }

    private void occupyPasswordChecks() {
        admission.setPermits(Stage.PASSWORD, 1);
        enter("first", Stage.PASSWORD);
    }

    @Test
    void answersHandshakesNoFasterThanTheirPeersFinishThemOrTurnOutToBeSilent() {
        admission.setPermits(Stage.HANDSHAKE, 1);
        List<Client> answered = enter(Admission.MOST_ANSWERED_PER_PERMIT, "c", Stage.HANDSHAKE);
        answered.forEach(client -> admission.answeredHandshake(client.request));
        pass(1_000);

        Client next = enter("next", Stage.HANDSHAKE);
        Client last = enter("last", Stage.HANDSHAKE);
        assertThat(admitted).isEqualTo(answered);

        answered.getFirst().enter(Stage.SESSION, Priority.NEW);
        admission.answeredHandshake(next.request);
        assertThat(admitted).contains(next).doesNotContain(last);

        pass(Admission.MAXIMUM_WAIT_MILLIS - 1_000);
        assertThat(admitted).contains(last);
    }

    @Test
    void servesAShortQueueInOrderOfArrival() {
        occupyPasswordChecks();
        enter(5, "c", Stage.PASSWORD);

        assertThat(serve(5)).containsExactly("c0", "c1", "c2", "c3", "c4");
    }

    @Test
    void servesALongQueueNewestFirstAndItsOldestEveryFourthTurn() {
        occupyPasswordChecks();
        enter(9, "c", Stage.PASSWORD);
        pass(2_000);

        assertThat(serve(8)).containsExactly("c8", "c7", "c6", "c0", "c5", "c4", "c3", "c1");
    }

    @Test
    void servesWorkersFirstAndRejectedLoginsLast() {
        occupyPasswordChecks();
        new Client("rejected").enter(Stage.PASSWORD, Priority.REJECTED);
        enter("device", Stage.PASSWORD);
        new Client("worker").enter(Stage.PASSWORD, Priority.PREFERRED);

        assertThat(serve(3)).containsExactly("worker", "device", "rejected");
    }

    @Test
    void clientsThatPoseAsWorkersDoNotStarveADevice() {
        occupyPasswordChecks();
        enter("device", Stage.PASSWORD);
        pass(1);
        IntStream.range(0, 9)
                .forEach(i -> new Client("w" + i).enter(Stage.PASSWORD, Priority.PREFERRED));

        assertThat(serve(4)).endsWith("device");
    }

    @Test
    void aClientThatLeavesWhileItWaitsIsNeverAdmitted() {
        occupyPasswordChecks();
        enter("gone", Stage.PASSWORD).leave();
        enter("patient", Stage.PASSWORD);

        assertThat(serve(2)).containsExactly("patient");
    }

    @Test
    void turnsAClientAwayAfterEightSeconds() {
        occupyPasswordChecks();
        Client waiter = enter("waiter", Stage.PASSWORD);

        pass(MAXIMUM_WAIT_MILLIS - 1);
        assertThat(waiter.turnedAwayAt).isNull();
        assertThat(status(Stage.PASSWORD))
                .isEqualTo(new StageStatus(Stage.PASSWORD, 1, 1, 1, 1, 0));
        pass(1);
        assertThat(waiter.turnedAwayAt).isEqualTo(Stage.PASSWORD);
        assertThat(status(Stage.PASSWORD))
                .isEqualTo(new StageStatus(Stage.PASSWORD, 0, 0, 1, 1, 1));
    }

    @Test
    void aClientWaitsForAConfiguredRateForAsLongAsItTakes() {
        admission.limitRate(new Rate(1, 60_000));
        Client third = enter(3, "c", Stage.SESSION).getLast();

        pass(59_000);
        assertThat(admitted).hasSize(2);
        pass(1_000);
        assertThat(admitted).endsWith(third);
    }

    @Test
    void aConnectionUsesTheRateOnceForAllItsStages() {
        admission.limitRate(new Rate(1, 60_000));
        admission.setPermits(Stage.HANDSHAKE, 2);
        Client client = enter(2, "c", Stage.HANDSHAKE).getFirst();

        client.enter(Stage.SESSION, Priority.NEW);

        assertThat(status(Stage.SESSION).inProgress()).isEqualTo(1);
    }

    @Test
    void aQueueForPasswordsHoldsUpNoClientThatNeedsNone() {
        occupyPasswordChecks();
        enter(1_000, "c", Stage.PASSWORD);

        assertThat(admitted).contains(enter("verified before", Stage.SESSION));
    }

    @Test
    void startsNoHandshakeWhileManyFinishedOnesWaitForTheNextStage() {
        admission.setPermits(Stage.HANDSHAKE, 1);
        List<Client> inProgress = enter(MOST_SESSIONS_PER_SHARD, "plain", Stage.SESSION);
        for (int i = 0; i < Admission.MOST_STARTED; i++) {
            enter("tls" + i, Stage.HANDSHAKE).enter(Stage.SESSION, Priority.NEW);
        }

        Client next = enter("next", Stage.HANDSHAKE);
        assertThat(admitted).doesNotContain(next);
        inProgress.getFirst().leave();
        assertThat(admitted).contains(next);
    }

    @Test
    void aClientThatWaitsForAnotherNodeHoldsNoPermitAndNeedsOneAfterwards() {
        Client client = new Client("moved");
        client.blocked = true;
        client.enter(Stage.SESSION, Priority.NEW);
        List<Client> others = enter(MOST_SESSIONS_PER_SHARD, "c", Stage.SESSION);
        assertThat(admitted).isEqualTo(others);

        client.blocked = false;
        pass(100);
        assertThat(admitted).doesNotContain(client);
        others.getFirst().leave();
        assertThat(admitted).endsWith(client);
    }

    @Test
    void slowConnectsGiveTheirPermitsBackAndLowerTheirNumberUntilQuickOnesRaiseIt() {
        enter(2 * MOST_SESSIONS_PER_SHARD, "slow", Stage.SESSION);

        pass(SLOW_CONNECT_MILLIS);
        assertThat(admitted).hasSize(MOST_SESSIONS_PER_SHARD + FEWEST_SESSIONS_PER_SHARD);

        for (int i = MOST_SESSIONS_PER_SHARD; i < admitted.size(); i++) {
            admitted.get(i).leave();
        }
        assertThat(status(Stage.SESSION).permits()).isEqualTo(MOST_SESSIONS_PER_SHARD);
    }

    @Test
    void aSlowLoopLowersTheNumberOfPermitsButNotToNone() {
        admission.loopWasSlow();
        assertThat(status(Stage.SESSION).permits()).isLessThan(MOST_SESSIONS_PER_SHARD);

        IntStream.range(0, 100).forEach(_ -> admission.loopWasSlow());
        assertThat(status(Stage.SESSION).permits()).isEqualTo(FEWEST_SESSIONS_PER_SHARD);
    }

    @Test
    void anAttemptThatStillWaitsIsTurnedAwayOnceALaterOneHasConnected() {
        occupyPasswordChecks();
        Client first = enter("device", Stage.PASSWORD);
        Client second = enter("device", Stage.SESSION);
        Client third = enter("device", Stage.PASSWORD);
        assertThat(first.turnedAwayAt).isNull();

        admission.connected(second.request);

        assertThat(first.turnedAwayAt).isEqualTo(Stage.PASSWORD);
        assertThat(third.turnedAwayAt).isNull();
    }

    @Test
    void theMessagesOfAClientsEarlierConnectionGoFirst() {
        List<Client> others = enter(MOST_SESSIONS_PER_SHARD, "c", Stage.SESSION);
        Client first = enter("sensor", Stage.SESSION);
        first.leftMessages = true;
        pass(2_000);

        Client second = enter("sensor", Stage.SESSION);
        others.forEach(Client::leave);

        assertThat(admitted).endsWith(first, second);
    }

    @Test
    void anySequenceOfEventsKeepsTheBoundsAndLeaksNoPermit() {
        List<Stage> stages = List.of(Stage.HANDSHAKE, Stage.PASSWORD, Stage.SESSION);
        admission.setPermits(Stage.HANDSHAKE, 3);
        admission.setPermits(Stage.PASSWORD, 2);
        admission.limitRate(new Rate(500, 1_000));
        List<Client> clients =
                IntStream.range(0, 600).mapToObj(i -> new Client("c" + i / 2)).toList();
        Random random = new Random(1);
        for (int step = 0; step < 20_000; step++) {
            Client client = clients.get(random.nextInt(clients.size()));
            switch (random.nextInt(8)) {
                case 0 -> pass(random.nextInt(40));
                case 1 -> client.leave();
                case 2 -> client.blocked = random.nextInt(4) == 0;
                default ->
                        client.enter(
                                stages.get(random.nextInt(3)),
                                List.of(Priority.values()).get(random.nextInt(4)));
            }
            assertThat(status(Stage.PASSWORD).inProgress()).isLessThanOrEqualTo(2);
            StageStatus sessions = status(Stage.SESSION);
            assertThat(sessions.inProgress()).isLessThanOrEqualTo(MOST_SESSIONS_PER_SHARD);
            assertThat(sessions.waiting() == 0 || sessions.inProgress() >= sessions.permits())
                    .as("nobody waits beside a free permit at step %d", step)
                    .isTrue();
        }
        clients.forEach(Client::leave);

        assertThat(admission.status()).allMatch(each -> each.waiting() + each.inProgress() == 0);
    }
}
