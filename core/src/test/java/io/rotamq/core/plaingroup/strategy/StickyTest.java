package io.rotamq.core.plaingroup.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.InitialPick;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.Publish;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StickyTest {
    private StrategyFixture choosing = sticky(InitialPick.RANDOM, OfflineWorkers.SKIP);

    @ParameterizedTest
    @EnumSource
    void keepsTheWorkerThatAPublisherFirstGot(InitialPick pick) {
        choosing = sticky(pick, OfflineWorkers.SKIP).crowd(4);
        String own = choosing.next("p");
        choosing.join("e", "f");
        for (int i = 0; i < 20; i++) {
            assertThat(choosing.next("p", "another/topic/" + i)).isEqualTo(own);
        }
    }

    @ParameterizedTest
    @EnumSource
    void givesPublishersDifferentWorkers(InitialPick pick) {
        choosing = sticky(pick, OfflineWorkers.SKIP).crowd(4);
        Set<String> workers = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            workers.add(choosing.next("p" + i, "t/" + i));
        }
        assertThat(workers).hasSize(4);
    }

    @Test
    void picksByHashLikeTheStrategiesOfThatName() {
        StrategyFixture byClient = sticky(InitialPick.HASH_CLIENTID, OfflineWorkers.SKIP).crowd(50);
        StrategyFixture byTopic = sticky(InitialPick.HASH_TOPIC, OfflineWorkers.SKIP).crowd(50);
        StrategyFixture hashClient = new StrategyFixture(StrategyName.HASH_CLIENTID).crowd(50);
        StrategyFixture hashTopic = new StrategyFixture(StrategyName.HASH_TOPIC).crowd(50);
        for (int i = 0; i < 20; i++) {
            assertThat(byClient.next("p" + i, "t")).isEqualTo(hashClient.next("p" + i, "t"));
            assertThat(byTopic.next("p" + i, "t" + i)).isEqualTo(hashTopic.next("q", "t" + i));
        }
    }

    @Test
    void waitsForAWorkerThatIsFullAndSaysForWhom() {
        choosing.join("a", "b");
        String own = choosing.next("p");
        choosing.fill(own);
        assertThat(choosing.next("p", 3)).isEqualTo("---");
        assertThat(choosing.claim.awaited()).isSameAs(choosing.worker(own));
        assertThat(choosing.claim.result())
                .isEqualTo(new DispatchResult.AwaitsOwner(choosing.worker(own), List.of()));
        choosing.relieve(own);
        assertThat(choosing.next("p")).isEqualTo(own);
    }

    @Test
    void takesAnotherForGoodWhenItsWorkerIsLost() {
        choosing.join("a", "b", "c");
        String own = choosing.next("p");
        choosing.disconnect(own);
        String other = choosing.next("p");
        assertThat(other).isNotEqualTo(own).isNotEqualTo("-");
        choosing.reconnect(own);
        assertThat(choosing.next("p")).as("order needs no second move").isEqualTo(other);
    }

    @Test
    void movesAlsoWhenTheConnectionIsGoneBeforeTheRosterShowsIt() {
        choosing.join("a", "b");
        String own = choosing.next("p");
        choosing.recipient(own).disconnect();
        String other = choosing.next("p");
        assertThat(other).isNotEqualTo(own).isNotEqualTo("-");
        choosing.reconnect(own);
        assertThat(choosing.next("p")).isEqualTo(other);
    }

    @Test
    void takesWhoHasRoomFirst() {
        choosing.join("a", "b", "c");
        choosing.fill("a");
        choosing.fill("c");
        for (int i = 0; i < 10; i++) {
            assertThat(choosing.next("p" + i)).isEqualTo("b");
        }
    }

    @Test
    void sendsWhatIsTooLargeElsewhereAndStays() {
        choosing.join("a", "b");
        String own = choosing.next("p");
        String other = own.equals("a") ? "b" : "a";
        choosing.recipient(own).fits = false;
        assertThat(choosing.next("p")).isEqualTo(other);
        choosing.recipient(own).fits = true;
        assertThat(choosing.next("p")).isEqualTo(own);
    }

    @Test
    void staysWithAWorkerThatKeepsItsTurnWhileAway() {
        choosing = sticky(InitialPick.RANDOM, OfflineWorkers.KEEP).join("a", "b");
        String own = choosing.next("p");
        choosing.recipient(own).persistent = true;
        choosing.disconnect(own);
        assertThat(choosing.next("p")).isEqualTo(own);
        assertThat(choosing.claim.epoch()).isEqualTo(DispatchAttempt.QUEUED_OFFLINE);
        Message qos0 = choosing.message(0, "p", "t", Publish.NO_PROPERTIES);
        assertThat(choosing.next(qos0)).as("cannot be kept").isNotEqualTo(own);
        assertThat(choosing.next("p")).isEqualTo(own);
    }

    @Test
    void linesUpByClient() {
        Message one = choosing.message(1, "p", "t/1", Publish.NO_PROPERTIES);
        Message two = choosing.message(1, "p", "t/2", Publish.NO_PROPERTIES);
        Message other = choosing.message(1, "q", "t/1", Publish.NO_PROPERTIES);
        Message later = Messages.from(new Publisher("p"), 1);
        assertThat(choosing.strategy.queueKey(one)).isEqualTo(choosing.strategy.queueKey(two));
        assertThat(choosing.strategy.queueKey(one)).isNotEqualTo(choosing.strategy.queueKey(other));
        assertThat(choosing.strategy.queueKey(later))
                .as("the client's next connection stands behind what waits of this one")
                .isEqualTo(choosing.strategy.queueKey(one));
        assertThat(choosing.strategy.hasAffinity()).isTrue();
    }

    private static StrategyFixture sticky(InitialPick pick, OfflineWorkers offline) {
        Choice choice = new Choice(StrategyName.STICKY, pick, RoutingKey.BY_CLIENT_ID);
        return new StrategyFixture(choice, offline);
    }
}
