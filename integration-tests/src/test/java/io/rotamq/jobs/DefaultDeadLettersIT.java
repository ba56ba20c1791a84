package io.rotamq.jobs;

import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default stream for dead letters, as an operator sees and changes it. */
class DefaultDeadLettersIT {
    @Test
    void itsLimitsCanBeChangedAndItWarnsNearThem(@TempDir Path data) {
        try (ApiBroker api = TestGroup.broker(data)) {
            TestGroup group = new TestGroup(api, "durable", "shared");
            RawClient worker = group.worker("a");
            group.publish(7, 1);
            for (int i = 0; i < 7; i++) {
                worker.send(
                        AckPacket.puback(worker.delivery().packetId())
                                .code(0x80)
                                .user("rotamq-settle", "dead"));
            }
            group.await("/dead-letters/waiting", 7);
            assertThat(group.output("streams show rotamq-dead-letters")).doesNotContain("14d");
            assertThat(group.problems()).containsExactly("dead_letters");

            group.output("streams update rotamq-dead-letters --max-messages 8");

            eventually(() -> assertThat(group.problems()).contains("dead_letters_expiring"));
            assertThat(group.output("groups dead-letters NAME --redrive all"))
                    .contains("edriven: 7");
            assertThat(worker.receive(7)).hasSize(7);
            eventually(() -> assertThat(group.problems()).isEmpty());
        }
    }

    @Test
    void itsLettersOutlastTheirPlainGroupAndARestart(@TempDir Path data) {
        String letters;
        try (ApiBroker api = TestGroup.broker(data)) {
            TestGroup group = new TestGroup(api, "plain", "round_robin_per_group");
            letters = "/group/dead-letters?share=" + group.name;
            RawClient worker = group.worker("a");
            group.publish(1, 1);
            worker.send(
                    AckPacket.puback(worker.delivery().packetId())
                            .code(0x80)
                            .user("rotamq-settle", "dead"));
            group.await("/dead-letters/waiting", 1);
            worker.unsubscribe(group.subscription);
        }

        try (ApiBroker api = TestGroup.broker(data)) {
            assertThat(api.all(letters, "payload")).containsExactly("job 0");
        }
    }
}
