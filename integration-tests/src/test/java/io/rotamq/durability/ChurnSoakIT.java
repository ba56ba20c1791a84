package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Numbered;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * In each round queues page out and drain, and groups, sessions and a stream come and go. What the
 * drained broker holds must level off. Run by {@code scripts/soak/churn}.
 */
@Tag("full")
@Timeout(86_400)
class ChurnSoakIT {
    private static final int MESSAGES = 5_000;
    private static final int GROUPS = 3;
    private static final long MIB = 1 << 20;

    /** Two passes of the space reclaimer, so that it finds the store idle. */
    private static final Duration REST = Duration.ofSeconds(32);

    @TempDir Path data;

    private record Usage(long heap, long disk, long tables) {}

    @Test
    void heapDiskAndTableFilesLevelOff() throws Exception {
        long end =
                System.nanoTime()
                        + Duration.ofMinutes(Long.getLong("rotamq.churn.minutes", 0)).toNanos();
        List<Usage> rounds = new ArrayList<>();
        try (BrokerProcess broker = BrokerProcess.start(data, BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin()) {
            System.out.println("round  heap MiB  disk MiB  table files");
            while (rounds.size() < 2 || System.nanoTime() < end) {
                churn(broker, admin, "r" + rounds.size());
                Wait.pause(REST);
                Usage usage = measure(broker, admin);
                rounds.add(usage);
                System.out.printf(
                        "%5d  %8.1f  %8.1f  %11d%n",
                        rounds.size(),
                        (double) usage.heap() / MIB,
                        (double) usage.disk() / MIB,
                        usage.tables());
            }
        }
        assertLevel("heap", rounds, Usage::heap, 8 * MIB);
        assertLevel("disk", rounds, Usage::disk, 16 * MIB);
        assertLevel("table files", rounds, Usage::tables, 12);
    }

    /** Compactions make each figure rise and fall, so the peaks of both halves are compared. */
    private static void assertLevel(
            String what, List<Usage> rounds, ToLongFunction<Usage> figure, long margin) {
        long early = rounds.stream().limit(rounds.size() / 2).mapToLong(figure).max().orElseThrow();
        assertThat(rounds.stream().mapToLong(figure).max().orElseThrow())
                .as(what)
                .isLessThanOrEqualTo(early + margin);
    }

    private static void churn(BrokerProcess broker, Admin admin, String round) {
        admin.streams(
                "POST", "", "{'name':'%s','topics':['%<s/#'],'partitions':4}".formatted(round));
        admin.streams("POST", "/" + round + "/subscriptions", "{'share':'g0'}");
        for (int i = 0; i < GROUPS; i++) {
            try (RawClient member = connect(broker, round + "-" + i)) {
                member.subscribe("$share/g%d/%s/#".formatted(i, round), 1);
                member.leave();
            }
        }
        Numbered.publish(broker.port(), _ -> round + "/jobs", 0, MESSAGES, 2_000);
        assertThat(admin.metric("rotamq_queue_disk_messages")).isPositive();
        for (int i = 0; i < GROUPS; i++) {
            try (RawClient member = connect(broker, round + "-" + i)) {
                for (int number = 0; number < MESSAGES; number++) {
                    assertThat(Numbered.receive(member)).isEqualTo(number);
                }
                member.leave();
            }
            assertThat(broker.kick(round + "-" + i)).isTrue();
        }
        admin.streams("DELETE", "/" + round + "?discard=true", "");
    }

    private Usage measure(BrokerProcess broker, Admin admin) throws Exception {
        Process collection =
                Commands.builder(Commands.jdk("jcmd", broker.pid(), "GC.run"))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertThat(collection.waitFor()).isZero();
        long heap = (long) admin.metric("jvm_memory_used_bytes{area=\"heap\"}");
        try (Stream<Path> listing = Files.list(data.resolve("store/db"))) {
            List<Path> files = listing.toList();
            return new Usage(
                    heap,
                    files.stream().mapToLong(file -> file.toFile().length()).sum(),
                    files.stream().filter(file -> file.toString().endsWith(".sst")).count());
        }
    }

    private static RawClient connect(BrokerProcess broker, String clientId) {
        RawClient client = RawClient.connect(broker.port());
        client.connect(ConnectPacket.v5(clientId).lasting(3_600).keepAlive(0));
        return client;
    }
}
