package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;

/**
 * A stored message, which sessions and groups refer to by id. It is written after all their
 * references were submitted, so its presence proves that the whole publish is stored.
 *
 * @param identity its cluster-wide identity; 0 on a standalone node
 */
public record MessageRecord(long id, Content content, long identity) {
    /** The format version in which an identity follows the content. */
    private static final int IDENTIFIED = 3;

    public void put(Batch batch) {
        batch.put(Kind.MESSAGE).u64(id).value().u8(identity == 0 ? Content.VERSION : IDENTIFIED);
        content.write(batch);
        if (identity != 0) {
            batch.u64(identity);
        }
        batch.end();
    }

    public static void delete(Batch batch, long id) {
        batch.delete(Kind.MESSAGE).u64(id).end();
    }

    public static MessageRecord read(byte[] key, byte[] value) {
        long id = RecordReader.key(Kind.MESSAGE, key).u64();
        RecordReader in = RecordReader.value(Kind.MESSAGE, value, IDENTIFIED);
        Content content = Content.read(in);
        long identity = in.version() < IDENTIFIED ? 0 : in.u64();
        in.end();
        return new MessageRecord(id, content, identity);
    }
}
