package io.rotamq.core.stream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.model.RecordRange;
import io.rotamq.core.stream.model.StreamStatus.PartitionStatus;
import io.rotamq.core.stream.peer.PeerMessage.Sizes;
import java.util.List;
import org.junit.jupiter.api.Test;

class SizesCodecTest {
    private static final byte[] WITHOUT_RANGES = {'S', 1, 3, 10, 30, 100};
    private static final PartitionStatus SIZE = new PartitionStatus(3, 10, 30, 100);

    @Test
    void countsAPartitionWithoutRangesAsOneRangeOfUnknownAge() {
        Sizes sizes = new Sizes(List.of(SIZE), List.of());

        assertThat(sizes.rangesOf(SIZE))
                .containsExactly(
                        new RecordRange(
                                3,
                                10,
                                20,
                                0,
                                100,
                                new RecordRange.Times(0, Long.MAX_VALUE),
                                false));
    }

    @Test
    void writesTheRangesAfterTheSizes() {
        Sizes sizes =
                new Sizes(
                        List.of(SIZE),
                        List.of(
                                new RecordRange(
                                        3, 10, 20, 50, 100, new RecordRange.Times(7, 9), true)));
        Encoder out = new Encoder();
        MessageCodec.write(out, sizes);

        assertThat(out.toBytes()).startsWith(WITHOUT_RANGES);
        assertThat(MessageCodec.read(new Decoder(out.toBytes()))).isEqualTo(sizes);
    }
}
