package io.rotamq.worker.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.MemoryStore;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AppliedJobsTest {
    private static final DeviceKey KEY = new DeviceKey("A", 0);

    private MemoryStore store = new MemoryStore();

    /** Applies the job if it has not been, as the library does. */
    private Match offer(Event job, JobOrigin origin) {
        Set<DeviceKey> keys = new TreeSet<>();
        AppliedJobs.keys(job, origin, keys::add);
        try (Lease<?> lease = store.acquire(List.copyOf(keys))) {
            AppliedJobs applied = new AppliedJobs(lease);
            Match match = applied.match(job, origin);
            if (match == Match.NEW || match == Match.LEFT_OUT) {
                applied.pass(job, origin);
            }
            lease.commit(applied.finish());
            return match;
        }
    }

    private Match offer(long offset, long time) {
        return offer(job(offset), new JobOrigin(null, time, offset - 1, null));
    }

    private static Event job(long offset) {
        return Event.of("A", offset, "payload");
    }

    private byte[] history() {
        return store.checkpoint(KEY).orElseThrow().history();
    }

    private void store(byte[] history) {
        try (Lease<?> lease = store.acquire(List.of(KEY))) {
            lease.commit(List.of(new Checkpoint(KEY, 1, history, 0, 0, null)));
        }
    }

    @Test
    void skipsExactlyTheJobsThatWereAppliedAtAnyOfTheirPositions() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            store = new MemoryStore();
            // Each record is an original, or a redriven copy of an earlier one.
            long[] offsets = random.longs(300, 0, 900).distinct().sorted().toArray();
            int[] first = new int[offsets.length];
            for (int i = 0; i < first.length; i++) {
                first[i] = i > 0 && random.nextInt(10) == 0 ? first[random.nextInt(i)] : i;
            }
            Set<Integer> applied = new HashSet<>();
            for (int step = 0, i = 0; step < 1_500; step++, i++) {
                i = i >= first.length || random.nextInt(80) == 0 ? random.nextInt(first.length) : i;
                boolean told = i > 0 && random.nextInt(4) < seed % 4;
                JobOrigin origin =
                        new JobOrigin(
                                first[i] == i ? null : job(offsets[first[i]]),
                                1 + offsets[first[i]] / 10,
                                told ? offsets[i - 1] : offsets[i] - 1,
                                null);
                assertThat(offer(job(offsets[i]), origin))
                        .as("seed %d, step %d", seed, step)
                        .isIn(
                                applied.add(first[i])
                                        ? List.of(Match.NEW, Match.LEFT_OUT)
                                        : List.of(Match.COPY));
            }
        }
    }

    @Test
    void staysOneRangeWhileEachJobNamesThePreviousOne() {
        for (long offset = 7; offset < 7_000; offset += 7) {
            offer(job(offset), new JobOrigin(null, 0, offset - 7, null));
        }
        assertThat(new OffsetHistory(history()).ranges.size()).isOne();
    }

    @Test
    void keepsItsStoredForm() {
        LongStream.of(3, 4, 5, 300).forEach(offset -> offer(offset, 1_000));
        String digest = "%08x".formatted(job(0).message().digest());
        assertThat(HexFormat.of().formatHex(history()))
                .isEqualTo("03000000e807000000" + "02" + "0303" + digest + "a60201" + digest);
    }

    @Test
    void whatTheRunnerOfTheFirstReleaseCalledAppliedStaysApplied() {
        store(HexFormat.of().parseHex("02e8070303a60201"));
        assertThat(LongStream.of(301, 2, 4, 6, 300).mapToObj(offset -> offer(offset, 1_000)))
                .containsExactly(Match.NEW, Match.ASSUMED, Match.COPY, Match.LEFT_OUT, Match.COPY);
    }

    @Test
    void whatTheLibraryOfTheFirstReleaseCalledAppliedStaysApplied() {
        ByteBuffer stored = ByteBuffer.allocate(1 + 32 * 12).put((byte) 0);
        for (long offset = 10; offset < 74; offset += 2) {
            stored.putLong(offset).putInt(offset == 12 ? 1 : job(0).message().digest());
        }
        store(stored.array());
        assertThat(LongStream.of(80, 2, 10, 11, 12).mapToObj(offset -> offer(offset, 0)))
                .containsExactly(
                        Match.NEW, Match.ASSUMED, Match.COPY, Match.LEFT_OUT, Match.CONFLICT);
    }

    @Test
    void followsABrokerWhoseDiskWasRolledBack() {
        LongStream.range(0, 100).forEach(i -> offer(2 * i, 1_000));
        assertThat(LongStream.range(11, 300).filter(i -> i % 3 != 0).mapToObj(i -> offer(i, 1_001)))
                .containsOnly(Match.NEW);
        assertThat(offer(10, 1_000)).isEqualTo(Match.COPY);
        assertThat(offer(12, 1_001)).isEqualTo(Match.LEFT_OUT);
        assertThat(offer(400, 1_000)).as("the other broker goes on").isEqualTo(Match.CONFLICT);
    }

    @Test
    void aClockThatIsSetBackRepeatsAndRefusesNothing() {
        offer(0, 9_000_000);
        assertThat(offer(1, 1_000)).isEqualTo(Match.NEW);
        assertThat(List.of(offer(0, 9_000_000), offer(1, 1_000))).containsOnly(Match.COPY);
    }

    @Test
    void noticesAnOffsetThatTwoRunsOfABrokerHaveStored() {
        LongStream.range(0, 10).forEach(offset -> offer(job(offset), inRun(1, 0, offset)));
        assertThat(offer(job(5), inRun(2, 10, 5))).as("after a restart").isEqualTo(Match.COPY);
        assertThat(offer(job(5), inRun(2, 5, 5))).isEqualTo(Match.CONFLICT);
    }

    @Test
    void skipsNoJobThatAnotherCopyOfTheBrokerHasStored() {
        // Every second offset, so that the older ranges move into pages. The copy began at 100.
        for (long offset = 0; offset < 400; offset += 2) {
            offer(job(offset), storedBy(offset < 100 ? 7 : 8 + offset / 300, offset));
        }
        for (long offset = 0; offset < 400; offset += 2) {
            assertThat(offer(job(offset), storedBy(offset < 100 ? 7 : 4_000_000_000L, offset)))
                    .as("the copy's job %d", offset)
                    .isEqualTo(offset < 100 ? Match.COPY : Match.CONFLICT);
            assertThat(offer(job(offset), storedBy(offset < 100 ? 7 : 8 + offset / 300, offset)))
                    .as("the original's job %d", offset)
                    .isEqualTo(Match.COPY);
        }
    }

    @Test
    void tellsTheWritersOfConsecutiveJobsApart() {
        LongStream.of(0, 1, 4, 5, 3, 2).forEach(i -> offer(job(i), storedBy(i < 3 ? 7 : 8, i)));
        assertThat(new OffsetHistory(history()).ranges.size()).isEqualTo(2);
        assertThat(LongStream.of(2, 3).mapToObj(i -> offer(job(i), storedBy(7, i))))
                .containsExactly(Match.COPY, Match.CONFLICT);
    }

    @Test
    void aWriterThatOneSideDoesNotKnowIsNoConflict() {
        LongStream.range(0, 6).forEach(i -> offer(job(i), storedBy(i < 3 ? 0 : 7, i)));
        assertThat(List.of(offer(job(1), storedBy(7, 1)), offer(job(4), storedBy(0, 4))))
                .containsOnly(Match.COPY);
    }

    @Test
    void skipsNoJobThatAnotherCopyOfTheBrokerHasRedriven() {
        LongStream.range(0, 6).forEach(i -> offer(job(i), storedBy(7, i)));
        assertThat(offer(job(4), new JobOrigin(job(1), 0, 3, storedBy(8, 4).progress())))
                .isEqualTo(Match.CONFLICT);
    }

    /** A job that was stored before its broker's last start. */
    private static JobOrigin storedBy(long writer, long offset) {
        Progress progress = Progress.parse("0 0 1 1000 0 0 0 -1 1 5 0 3 a b " + writer);
        return new JobOrigin(null, 0, offset - 1, progress);
    }

    private static JobOrigin inRun(long run, long start, long offset) {
        Progress progress = Progress.parse("0 0 %d %d 0 0 0 -1 0".formatted(run, start));
        return new JobOrigin(null, 0, offset - 1, progress);
    }
}
