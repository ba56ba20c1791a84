package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client connects to n2 just as that node resumes from a pause. Its session is on n1. */
class ResumedNodeTest {
    private static final int SEEDS = Boolean.getBoolean("rotamq.full") ? 1_000 : 120;

    /** If n1 has lost its lease meanwhile, n2 may hear so only after it has claimed the session. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSessionIsFetchedFromANodeThatIsRegisteredByNow(boolean leaseLostMeanwhile) {
        for (int seed = 0; seed < SEEDS; seed++) {
            ClusterWorld world =
                    new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
            ClusterClient first = world.box("n1").client(0, "device");
            world.settle();
            first.subscribe("t", 1);
            world.settle();
            first.drop();
            world.pause("n2");
            world.pass(15_000);
            if (leaseLostMeanwhile) {
                world.box("n1").registry.expireLease();
            }
            world.pass(5_000);

            world.resume("n2");
            world.work(seed % 4);
            world.box("n2").client(0, "device");
            world.pass(5_000);
            // That CONNECT may be refused, but must not leave an empty session behind.
            ClusterClient last = world.box("n3").client(0, "device");
            ClusterClient publisher = world.box("n1").client(1, "publisher");
            world.pass(1_000);
            publisher.publish("t", 1, "one");
            world.pass(1_000);

            assertThat(last.received).as("seed %d", seed).containsExactly("one");
        }
    }
}
