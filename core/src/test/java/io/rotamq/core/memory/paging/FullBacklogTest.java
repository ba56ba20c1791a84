package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** By default, a plain group at its quota slows and then refuses, and drops nothing. */
class FullBacklogTest {
    private static final String GROUP = "$share/g/t";

    private final PagingRig rig =
            PagingRig.withLittleMemory(PagingRig.SMALL_DISK, GroupSettings.DEFAULTS);

    /** Returns how many messages were acknowledged before the first refusal. */
    private int publishUntilRefused() {
        DurableBroker.Peer publisher = rig.broker.peer(0, "filler").connect(true, 0, null);
        boolean slowed = false;
        for (int number = 1; number < 20_000; number++) {
            publisher.publish("t", 1, number);
            rig.broker.settle();
            if (publisher.received.isEmpty()) {
                slowed = true;
                rig.passSeconds(32);
            }
            List<String> answers = publisher.news();
            if (answers.contains("NO PUBACK " + number)) {
                assertThat(slowed).isTrue();
                return number - 1;
            }
            assertThat(answers).contains("PUBACK " + number);
        }
        throw new AssertionError("every message was acknowledged");
    }

    private void assertWholeAndAcceptingAgain(DurableBroker.Peer worker, int acknowledged) {
        assertThat(rig.drain(worker)).isEqualTo(range(1, acknowledged));
        rig.publish("t", 1, 1, 1);
        assertThat(rig.drain(worker)).containsExactly(1);
        rig.assertEmpty();
    }

    @Test
    void aStalledCleanWorkerGetsEveryAcknowledgedJob() {
        DurableBroker.Peer worker = rig.broker.peer(1, "worker").connect(true, 0, null);
        worker.subscribe(GROUP, 1);
        rig.broker.settle();

        int acknowledged = publishUntilRefused();
        rig.publish("another-topic", 1, 1, 10);
        rig.passSeconds(60);

        assertWholeAndAcceptingAgain(worker, acknowledged);
    }

    @Test
    void anOfflineWorkerGetsEveryAcknowledgedJob() {
        rig.subscribe("worker", GROUP, 1).drop();

        int acknowledged = publishUntilRefused();
        rig.broker.crash();
        rig.passSeconds(60);

        assertThat(rig.dropped(DropReason.BACKLOG_FULL)).isZero();
        assertWholeAndAcceptingAgain(rig.connect("worker"), acknowledged);
    }

    @Test
    void jobsWaitForARunnerThatIsAwayForDays() {
        DurableBroker.Peer first = runner("work-0000000000000001");
        first.drop();
        rig.publish("t", 1, 1, 10);
        rig.broker.pass(36 * DurableBroker.HOUR);
        rig.broker.crash(36 * DurableBroker.HOUR);
        rig.passSeconds(2);
        rig.publish("t", 1, 11, 20);

        assertWholeAndAcceptingAgain(runner("work-0000000000000002"), 20);
    }

    private DurableBroker.Peer runner(String id) {
        DurableBroker.Peer runner = rig.broker.peer(1, id).connectKeeping(GROUP);
        rig.broker.settle();
        runner.subscribe(GROUP, 1);
        rig.broker.settle();
        return runner;
    }

    @Test
    void aCleanSubscriberThatHasLeftRefusesNothing() {
        DurableBroker.Peer look = rig.broker.peer(1, "look").connect(true, 0, null);
        look.subscribe(GROUP, 1);
        rig.broker.settle();
        publishUntilRefused();

        look.drop();
        rig.broker.settle();

        rig.publish("t", 1, 1, 2_000);
        rig.assertEmpty();
    }
}
