package io.rotamq.core.session.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.session.Session;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A crash while a will is being published takes neither the will nor makes two of it. */
class DurableWillTest {
    private static final int SEEDS = 300;

    @Test
    void aWillThatIsPublishedAtOnceComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = prepared(0);
            tear(broker, random);
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    @Test
    void aWillWhoseDelayIsOverComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = prepared(60);
            broker.settle();
            broker.pass(60_000);
            tear(broker, random);
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    @Test
    void aWillWhoseSessionAnOperatorEndsComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = prepared(60);
            broker.settle();
            broker.node().kick("lost");
            tear(broker, random);
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    @Test
    void aWillOfWhomAnOperatorRemovesComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = watched();
            leaving(broker, 0, "will");
            broker.settle();
            broker.node().kick("lost");
            tear(broker, random);
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    @Test
    void aWillWhoseSessionExpiresComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = prepared(7_200);
            broker.settle();
            broker.pass(3_600_000);
            tear(broker, random);
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    @Test
    void aWillWhoseSessionGivesWayToANewOneComesOnceWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = prepared(60);
            broker.settle();
            Peer anew = broker.peer(0, "lost").connect(true, 3_600, null);
            tear(broker, random);
            assertThat(anew.received.contains("RESUMED")).isFalse();
            assertThat(arrived(broker)).as("seed %d", seed).isEqualTo(List.of("RESUMED", "will"));
        }
    }

    /** The will of the first connection is due, that of the second one with the crash. */
    @Test
    void willsOfTwoConnectionsComeOnceEachAndInOrderWhateverTheMomentOfTheCrash() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            DurableBroker broker = watched();
            leaving(broker, 0, "first");
            broker.settle();
            Peer second = leaving(broker, 0, "second");
            tear(broker, random);
            boolean told = second.received.contains("RESUMED");
            List<String> wills = new ArrayList<>(arrived(broker));
            if (!told) {
                wills.remove("second");
            }
            List<String> expected =
                    told ? List.of("RESUMED", "first", "second") : List.of("RESUMED", "first");
            assertThat(wills).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void nothingIsLeftOfAWillThatWasPublished() {
        DurableBroker broker = prepared(60);
        broker.settle();
        assertThat(broker.entries(Kind.SESSION)).isEqualTo(2);
        broker.node().kick("lost");
        broker.settle();
        assertThat(broker.entries(Kind.SESSION)).isEqualTo(1);
        assertThat(arrived(broker)).isEqualTo(List.of("RESUMED", "will"));
    }

    /** A watcher on another shard is away, and a client is lost. */
    private static DurableBroker prepared(long delay) {
        DurableBroker broker = watched();
        Peer lost = leaving(broker, delay, "will");
        broker.settle();
        lost.drop();
        return broker;
    }

    private static DurableBroker watched() {
        DurableBroker broker = new DurableBroker(2);
        Peer watcher = broker.peer(1, "watcher").connect(false, Session.NEVER, null);
        watcher.subscribe("will", 2);
        broker.settle();
        watcher.drop();
        broker.settle();
        return broker;
    }

    private static Peer leaving(DurableBroker broker, long delay, String text) {
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        return broker.peer(0, "lost")
                .connect(
                        false,
                        3_600,
                        new Will(
                                TopicName.of("will"),
                                payload,
                                2,
                                false,
                                delay,
                                -1,
                                Publish.NO_PROPERTIES));
    }

    /** Some steps in any order, then a crash. */
    private static void tear(DurableBroker broker, Random random) {
        for (int steps = random.nextInt(16); steps > 0; steps--) {
            if (random.nextBoolean()) {
                broker.store().step();
            } else {
                broker.shard(random.nextInt(2)).run();
            }
        }
        broker.crash();
        broker.settle();
        broker.pass(60_000);
        broker.settle();
    }

    private static List<String> arrived(DurableBroker broker) {
        Peer watcher = broker.peer(1, "watcher").connect();
        broker.settle();
        return watcher.news().stream().map(each -> each.replaceAll("/.*", "")).toList();
    }
}
