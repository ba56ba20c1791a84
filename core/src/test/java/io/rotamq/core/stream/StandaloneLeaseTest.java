package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.SubscriptionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leases on one broker, which may crash. */
class StandaloneLeaseTest extends LeaseContract<StreamWorld> {
    StandaloneLeaseTest() {
        super(new StreamWorld());
    }

    @ParameterizedTest
    @EnumSource
    void aJobGoesOnThroughTwoCrashes(SubscriptionType type) {
        declare(type);
        LeaseClient worker = busyWorker();
        for (int i = 0; i < 2; i++) {
            worker.connection = null;
            world.crash();
            pass(5_000);
            worker.connect();
            pass(1_000);
        }
        assertFinishesBothOnce(worker);
    }

    @Test
    void theResultsThatACrashHasLostAreRepeatedAndTheJobsAreNot() {
        declare(SubscriptionType.KEY_SHARED);
        LeaseClient worker = worker("a", 2);
        world.publish(4, "k", "m");
        worker.finishAll();
        worker.finishAll();
        worker.connection = null;
        world.crash();
        LeaseClient other = worker("b", 2);
        assertThat(other.seen).isEmpty();
        other.leaving = true;
        pass(500);
        worker.connect();
        pass(500);
        worker.finishAll();
        worker.finishAll();
        assertThat(worker.payloads()).hasSize(8).doesNotHaveDuplicates();
        assertThat(world.status().lag()).isZero();
    }

    @Test
    void aClaimShowsThatTheEarlierJobsOfItsKeyAreFinished() {
        declare(SubscriptionType.KEY_SHARED);
        LeaseClient dead = busyWorker();
        LeaseClient other = worker("b", 1);
        dead.leaving = true;
        dead.beat();
        dead.finishAll();
        assertThat(other.payloads()).containsExactly("k:1");
        dead.connection = null;
        other.connection = null;
        world.crash();
        other.connect();
        other.finishAll();
        pass(20_000);
        assertThat(other.payloads()).containsExactly("k:1");
        assertThat(world.status().lag()).isZero();
    }
}
