package io.rotamq.storage.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Log;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogChunkTest {
    @Test
    void readsAnEntryThatHoldsOneBareRecord() {
        byte[] key = ByteBuffer.allocate(11).putShort((short) 1).put((byte) 'a').putLong(7).array();
        List<Log.Entry> found = new ArrayList<>();

        LogChunk.read(key, new byte[] {1, 2}, 0, found::add);

        assertThat(found).extracting(Log.Entry::offset).containsExactly(7L);
        assertThat(found.getFirst().record()).containsExactly(1, 2);
    }
}
