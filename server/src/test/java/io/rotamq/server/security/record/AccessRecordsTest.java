package io.rotamq.server.security.record;

import static io.rotamq.server.security.record.AccessRecord.BAN;
import static io.rotamq.server.security.record.AccessRecord.NEVER;
import static io.rotamq.server.security.record.AccessRecord.USER;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Merging and forgetting access records. */
class AccessRecordsTest {
    private long now = Duration.ofDays(20_000).toMillis();

    private AccessRecords node(long skew) {
        return new AccessRecords(
                new Clock() {
                    @Override
                    public long millis() {
                        return now;
                    }

                    @Override
                    public long wallMillis() {
                        return now + skew;
                    }
                });
    }

    private static AccessRecord change(
            AccessRecords node, String kind, String name, long endsAt, String value) {
        AccessRecord record = node.next(kind, name, "ops", endsAt, value);
        node.merge(List.of(record));
        return record;
    }

    @Test
    void nodesAgreeInWhateverOrderTheyLearnOfConflictingChanges() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<AccessRecords> nodes = List.of(node(0), node(2), node(-3_600_000));
            List<AccessRecord> history = new ArrayList<>();
            for (int step = 0; step < 40; step++) {
                now += random.nextInt(2);
                AccessRecords node = nodes.get(random.nextInt(nodes.size()));
                String value = random.nextBoolean() ? "" : "hash " + step;
                AccessRecord made = change(node, USER, "u" + random.nextInt(4), NEVER, value);
                assertThat(node.current(made)).as("seed %d", seed).isEqualTo(made);
                history.add(made);
                nodes.get(random.nextInt(nodes.size())).merge(List.of(made));
            }
            for (AccessRecords node : nodes) {
                Collections.shuffle(history, random);
                node.merge(history);
            }
            for (AccessRecords node : nodes) {
                assertThat(node.all().toList())
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrderElementsOf(nodes.getFirst().all().toList());
                assertThat(node.digests()).isEqualTo(nodes.getFirst().digests());
            }
        }
    }

    @Test
    void aRemovalIsNeverForgottenButAnEndedBanIs() {
        AccessRecords node = node(0);
        AccessRecord user = change(node, USER, "ann", NEVER, "hash");
        change(node, USER, "ann", NEVER, "");
        List<Long> withoutBan = node.digests();
        AccessRecord ban = change(node, BAN, "user bob", now + 1_000, "ban");
        assertThat(node.digests()).isNotEqualTo(withoutBan);

        now += Duration.ofDays(3_650).toMillis();
        node.forgetEnded();
        node.merge(List.of(user, ban));

        assertThat(node.find(USER, "ann")).isNull();
        assertThat(node.isUsed(USER)).isTrue();
        assertThat(node.digests()).isEqualTo(withoutBan);
    }

    @Test
    void onlyTheLatestEndedBansAreKept() {
        AccessRecords node = node(0);
        IntStream.range(0, 6_000).forEach(i -> change(node, BAN, "user " + i, now + i, "ban"));
        change(node, BAN, "user kept", NEVER, "ban");

        now += 60_000;
        node.forgetEnded();

        assertThat(node.size()).isEqualTo(5_001);
        assertThat(node.find(BAN, "user 999")).isNull();
    }

    @Test
    void aRecordIsReadAsItWasWritten() {
        AccessRecord record = change(node(0), BAN, "user a/b \ud800", NEVER, " two  spaces ");

        assertThat(AccessRecord.parse(record.key(), record.text())).isEqualTo(record);
        assertThat(record.name()).isEqualTo("user a/b ?");
        assertThat(AccessRecord.parse(record.key(), "2 of a newer release")).isNull();
    }
}
