package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A stream's options with the readers of their sources. Used on the stream's shard. */
final class Rules {
    static final int MAX_GENERATION_BYTES = 256;

    /** Of a message without one, as in the Java library. */
    private static final byte[] DEFAULT_GENERATION = {'0'};

    final GateOptions options;
    final @Nullable FieldReader id;
    private final @Nullable FieldReader number;
    private final @Nullable FieldReader generation;
    private final long modulus;
    private ByteBuffer name = ByteBuffer.allocate(0);

    Rules(GateOptions options) {
        this.options = options;
        GateOptions.Deduplicate deduplicate = options.deduplicate();
        GateOptions.Sequence sequence = options.sequence();
        id = reader(deduplicate == null ? null : deduplicate.id());
        number = reader(sequence == null ? null : sequence.number());
        generation = reader(sequence == null ? null : sequence.generation());
        modulus = sequence == null ? 0 : sequence.modulus();
    }

    private static @Nullable FieldReader reader(@Nullable FieldSource source) {
        return source == null ? null : new FieldReader(source);
    }

    long number(StreamRecord record) {
        long found = number == null ? FieldReader.NO_NUMBER : number.number(record);
        return modulus > 0 && found >= modulus ? FieldReader.NO_NUMBER : found;
    }

    /**
     * The {@linkplain Checkpoint#name name} of its checkpoint; null if the generation is too long.
     */
    @Nullable String name(StreamRecord record) {
        int key = record.keyField();
        int keyLength = record.fieldEnd(key) - key;
        if (name.capacity() < keyLength + Short.BYTES + MAX_GENERATION_BYTES) {
            name = ByteBuffer.allocate(2 * (keyLength + Short.BYTES + MAX_GENERATION_BYTES));
        }
        name.clear().put(record.encoded(), key, keyLength);
        if (generation == null) {
            name.putShort((short) 0);
        } else if (!generation.find(record)) {
            name.putShort((short) DEFAULT_GENERATION.length).put(DEFAULT_GENERATION);
        } else if (generation.length() <= MAX_GENERATION_BYTES) {
            name.putShort((short) generation.length())
                    .put(record.encoded(), generation.start(), generation.length());
        } else {
            return null;
        }
        return new String(name.array(), 0, name.position(), ISO_8859_1);
    }
}
