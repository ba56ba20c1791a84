package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Log;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** One tiered log on RocksDB, with a manual clock and manual maintenance. */
final class TierFixture implements AutoCloseable {
    static final String LOG = "orders-1/0";
    static final int RECORD_BYTES = 100;
    static final Duration LOCAL_AGE = Duration.ofHours(1);

    /** Segments of 10 records; at least 20 stay local. */
    static final TierPolicy SMALL = policy(10, 20, Duration.ZERO);

    private static final RecordFormat FORMAT =
            new RecordFormat(_ -> 0, record -> ByteBuffer.wrap(record).getLong());

    private final ObjectStore objects;
    private final TierPolicy policy;
    private long end;
    private Path directory;
    volatile Instant now = Instant.EPOCH;
    long reserve;
    long epoch;
    RocksDbStore store;
    ColdTier tier;
    Log log;

    TierFixture(Path directory, ObjectStore objects, TierPolicy policy) throws IOException {
        this.objects = objects;
        this.policy = policy;
        open(directory);
    }

    static TierPolicy policy(int segmentRecords, long localRecords, Duration deleteDelay) {
        return new TierPolicy(
                _ -> true,
                segmentRecords * RECORD_BYTES,
                localRecords * RECORD_BYTES,
                LOCAL_AGE,
                deleteDelay,
                1 << 20);
    }

    private void open(Path at) throws IOException {
        directory = at;
        store = RocksDbStore.open(StorageSettings.of(at, Sync.OS).withReserve(reserve));
        tier = new ColdTier(store, store::log, objects, policy, FORMAT, () -> now);
        log = tier.open(LOG);
        epoch = Blocking.takeover(log);
        end = Blocking.read(log, Long.MAX_VALUE, 1).end();
    }

    void restart() throws IOException {
        restartFrom(directory);
    }

    void restartFrom(Path backup) throws IOException {
        close();
        open(backup);
    }

    long end() {
        return end;
    }

    void append(int count) throws IOException {
        List<byte[]> records =
                LongStream.range(end, end + count).mapToObj(TierFixture::record).toList();
        end = Blocking.call(answer -> log.append(epoch, records, answer)) + count;
    }

    long trim(long to) throws IOException {
        return Blocking.call(answer -> log.trim(epoch, to, answer));
    }

    void maintain() {
        for (int passes = 0; tier.maintain(); passes++) {
            assertThat(passes).isLessThan(10_000);
        }
    }

    long localStart() throws IOException {
        return Blocking.read(store.log(LOG), 0, 1).entries().getFirst().offset();
    }

    /** Reading from 0 gives exactly the records from {@code first} to the end. */
    void assertRetainsFrom(long first) throws IOException {
        assertReads(0, first);
        assertThat(trim(0)).isEqualTo(first);
    }

    void assertReads(long from, long first) throws IOException {
        long next = first;
        for (Blocking.Page page = Blocking.read(log, from, 512);
                !page.entries().isEmpty();
                page = Blocking.read(log, next, 512)) {
            assertThat(page.end()).isEqualTo(end);
            for (Log.Entry entry : page.entries()) {
                assertThat(entry.offset()).isEqualTo(next);
                assertThat(entry.record()).isEqualTo(record(next++));
            }
        }
        assertThat(next).isEqualTo(end);
    }

    private static byte[] record(long offset) {
        byte[] record = new byte[RECORD_BYTES];
        new Random(offset).nextBytes(record);
        ByteBuffer.wrap(record).putLong(offset * RECORD_BYTES);
        return record;
    }

    @Override
    public void close() {
        tier.close();
        store.close();
    }
}
