package io.rotamq.core.stream.log;

import io.rotamq.core.store.AnsweredPublishes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * One arrival of a persistent session's QoS 2 PUBLISH. It travels to the partition as a tag in
 * front of the encoded record, and {@link RepeatFilter} takes it off.
 *
 * @param client the hash of the client identifier
 * @param resent the DUP flag
 */
public record PublishAttempt(
        long client, long number, int packetId, boolean resent, AnsweredPublishes answered) {
    /** In the place of a record's version. */
    private static final byte TAGGED = -1;

    private static final int LENGTH_AT = 1;
    private static final int ATTEMPT_AT = LENGTH_AT + Integer.BYTES;
    private static final int ANSWERED_AT = ATTEMPT_AT + 2 * Long.BYTES + Character.BYTES + 1;

    record Tag(PublishAttempt attempt, Fingerprint fingerprint) {}

    /** A copy of the record with the tag. */
    public byte[] tag(byte[] record, Fingerprint fingerprint) {
        byte[] numbers = answered.encode();
        byte[] print = fingerprint.encode();
        int length = ANSWERED_AT + numbers.length + print.length;
        return ByteBuffer.allocate(length + record.length)
                .put(TAGGED)
                .putInt(length)
                .putLong(client)
                .putLong(number)
                .putChar((char) packetId)
                .put((byte) (resent ? 1 : 0))
                .put(numbers)
                .put(print)
                .put(record)
                .array();
    }

    static Tag readTag(byte[] tagged) {
        ByteBuffer in = ByteBuffer.wrap(tagged).position(ATTEMPT_AT);
        PublishAttempt attempt =
                new PublishAttempt(
                        in.getLong(),
                        in.getLong(),
                        in.getChar(),
                        in.get() != 0,
                        AnsweredPublishes.read(in));
        return new Tag(attempt, Fingerprint.read(in));
    }

    static boolean isTagged(byte[] record) {
        return record.length > ANSWERED_AT && record[0] == TAGGED;
    }

    public static boolean isAnyTagged(List<byte[]> records) {
        for (int i = 0; i < records.size(); i++) {
            if (isTagged(records.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Empty if the record has none. */
    public static byte[] tagOf(byte[] record) {
        return Arrays.copyOf(record, tagLength(record));
    }

    public static byte[] withoutTag(byte[] record) {
        int length = tagLength(record);
        return length == 0 ? record : Arrays.copyOfRange(record, length, record.length);
    }

    private static int tagLength(byte[] record) {
        return isTagged(record) ? ByteBuffer.wrap(record).getInt(LENGTH_AT) : 0;
    }
}
