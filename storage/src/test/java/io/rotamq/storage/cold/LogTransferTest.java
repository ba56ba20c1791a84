package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTransferTest {
    private static final int ROWS = 1_500;

    private final ObjectStore objects = new MemoryObjectStore();

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static void change(TierFixture tier, List<Log.RowChange> rows) throws IOException {
        Log.Append append = new Log.Append(List.of(), Map.of(), rows);
        Blocking.call(answer -> tier.log.append(tier.epoch, append, answer));
    }

    private static List<Integer> keys(Log log) throws IOException {
        List<Integer> keys = new ArrayList<>();
        for (List<Log.Row> page = Blocking.rows(log, RowRange.ALL);
                !page.isEmpty();
                page = Blocking.rows(log, RowRange.ALL.after(page.getLast()))) {
            page.forEach(row -> keys.add(ByteBuffer.wrap(row.key()).getInt()));
        }
        return keys;
    }

    @Test
    void aRepeatedCopyLeavesExactlyTheRowsOfTheSource(@TempDir Path from, @TempDir Path to)
            throws IOException {
        try (TierFixture source = new TierFixture(from, objects, TierFixture.SMALL);
                TierFixture target = new TierFixture(to, objects, TierFixture.SMALL)) {
            change(
                    source,
                    IntStream.range(0, ROWS)
                            .<Log.RowChange>mapToObj(i -> new Log.Row(key(i), new byte[1_000]))
                            .toList());
            LogTransfer.copy(source.log, target.log, List.of(), _ -> {});
            change(source, List.of(new Log.RowChange.Delete(key(0))));

            LogTransfer.copy(source.log, target.log, List.of(), _ -> {});
            LogTransfer.release(source.log);

            assertThat(keys(target.log)).isEqualTo(IntStream.range(1, ROWS).boxed().toList());
            assertThat(keys(source.log)).isEmpty();
        }
    }
}
