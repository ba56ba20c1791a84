package io.rotamq.core.stream.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetSetTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 64, 8_192, 1 << 30})
    void behavesLikeASortedSetAcrossEncoding(int stride) {
        Random random = new Random(stride);
        TreeSet<Long> expected = new TreeSet<>();
        OffsetSet set = new OffsetSet();
        for (int step = 1; step <= 5_000; step++) {
            long offset = (long) stride * random.nextInt(300);
            if (random.nextBoolean() && expected.add(offset)) {
                set.add(offset);
            } else {
                expected.remove(offset);
                set.remove(offset);
            }
            if (step % 1_000 == 0) {
                ByteBuffer bytes = ByteBuffer.allocate(set.encodedSize());
                set.writeTo(bytes);
                set = new OffsetSet();
                set.readFrom(bytes.flip());
            }
            long from = random.nextLong(300L * stride);
            assertThat(set.ceiling(from, -1))
                    .isEqualTo(Objects.requireNonNullElse(expected.ceiling(from), -1L));
            assertThat(set.size()).isEqualTo(expected.size());
        }
    }
}
