package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.publish.json.JsonPath;
import io.rotamq.core.publish.json.JsonScanner;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperties;

/** Finds a source's value within the bytes of a record, without copying it. Used on one shard. */
final class FieldReader {
    static final long NO_NUMBER = -1;

    private final FieldSource.Kind kind;
    private final byte[] name;
    private final int level;
    private final JsonScanner json;
    private int start;
    private int end;

    FieldReader(FieldSource source) {
        kind = source.kind();
        name = source.argument().getBytes(UTF_8);
        level = kind == FieldSource.Kind.TOPIC_LEVEL ? Integer.parseInt(source.argument()) : 0;
        json = new JsonScanner(new JsonPath(source.argument()));
    }

    /** Whether the record has a value that is not empty. */
    boolean find(StreamRecord record) {
        boolean found =
                switch (kind) {
                    case USER_PROPERTY -> findProperty(record);
                    case TOPIC_LEVEL -> findLevel(record);
                    case JSON ->
                            json.find(record.encoded(), record.payloadStart())
                                    && found(json.start(), json.end());
                };
        return found && end > start;
    }

    /** Where the value that was found begins in {@link StreamRecord#encoded}. */
    int start() {
        return start;
    }

    int length() {
        return end - start;
    }

    /** A whole number from 0, in decimal; or {@link #NO_NUMBER}. */
    long number(StreamRecord record) {
        if (!find(record)) {
            return NO_NUMBER;
        }
        byte[] in = record.encoded();
        int first = skip(in, start, ' ');
        int at = first;
        long number = 0;
        for (; at < end && in[at] >= '0' && in[at] <= '9'; at++) {
            int digit = in[at] - '0';
            if (number > (Sequence.MAX_NUMBER - digit) / 10) {
                return NO_NUMBER;
            }
            number = number * 10 + digit;
        }
        // Languages with one type of number write 42 as 42.0.
        int rest = at < end && in[at] == '.' ? skip(in, at + 1, '0') : at;
        return at > first && skip(in, rest, ' ') == end ? number : NO_NUMBER;
    }

    private int skip(byte[] in, int from, char filler) {
        int at = from;
        while (at < end && in[at] == filler) {
            at++;
        }
        return at;
    }

    private boolean findProperty(StreamRecord record) {
        byte[] in = record.encoded();
        int at =
                UserProperties.valueIndex(
                        in, record.propertiesStart(), record.payloadStart(), name);
        return at >= 0 && found(at + Short.BYTES, record.fieldEnd(at));
    }

    private boolean findLevel(StreamRecord record) {
        byte[] in = record.encoded();
        int topicEnd = record.fieldEnd(record.topicField());
        int from = record.topicField() + Short.BYTES;
        int current = 1;
        for (int at = from; at <= topicEnd; at++) {
            if (at == topicEnd || in[at] == '/') {
                if (current++ == level) {
                    return found(from, at);
                }
                from = at + 1;
            }
        }
        return false;
    }

    private boolean found(int from, int to) {
        start = from;
        end = to;
        return true;
    }
}
