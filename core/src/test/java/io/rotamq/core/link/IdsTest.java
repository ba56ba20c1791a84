package io.rotamq.core.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IdsTest {
    @Test
    void consecutiveKeysFallIntoDifferentHashBuckets() {
        LongStream ids = LongStream.generate(new Ids(7, 3)::next).limit(256);

        assertThat(ids.map(id -> Long.hashCode(Ids.key(id)) & 255).distinct()).hasSize(256);
    }

    @Test
    void keysOfOtherShardsAndProcessesDiffer() {
        LongStream ids =
                LongStream.of(new Ids(7, 3).next(), new Ids(7, 4).next(), new Ids(8, 3).next());

        assertThat(ids.map(Ids::key)).doesNotHaveDuplicates();
    }
}
