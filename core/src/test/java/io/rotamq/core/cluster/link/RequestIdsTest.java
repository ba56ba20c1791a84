package io.rotamq.core.cluster.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    @Test
    void consecutiveKeysFallIntoDifferentHashBuckets() {
        LongStream ids = LongStream.generate(new RequestIds(7, 3)::next).limit(256);

        assertThat(ids.map(id -> Long.hashCode(RequestIds.key(id)) & 255).distinct()).hasSize(256);
    }

    @Test
    void keysOfOtherShardsAndProcessesDiffer() {
        LongStream ids =
                LongStream.of(
                        new RequestIds(7, 3).next(),
                        new RequestIds(7, 4).next(),
                        new RequestIds(8, 3).next());

        assertThat(ids.map(RequestIds::key)).doesNotHaveDuplicates();
    }
}
