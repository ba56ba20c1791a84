package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.Reason;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;

/** The records that a gate passes by, changes or makes. */
final class GateRecords {
    private static final String GAP = "gap";
    private static final String REASON = "rejected-reason";
    private static final String ORIGINAL_STREAM = "original-stream";

    private GateRecords() {}

    /** What was given up, sent back or queued earlier has an id and a number that are used up. */
    static boolean bypasses(StreamRecord record) {
        return record.target() > 0 || record.isExempt() || record.isRedriven();
    }

    /** A copy to be stamped anew; the time that it was parked counts against its expiry. */
    static byte[] released(StreamRecord parked, long now) {
        long expiry = parked.remainingExpiry(now);
        return expiry < 0 ? parked.encoded().clone() : copy(parked, expiry, parked.properties());
    }

    static byte[] afterGap(byte[] encoded, long missing) {
        StreamRecord record = new StreamRecord(0, encoded);
        return copy(
                record,
                record.remainingExpiry(record.time()),
                UserProperties.append(
                        UserProperties.without(record.properties(), GAP.getBytes(UTF_8)),
                        GAP,
                        Long.toString(missing)));
    }

    private static byte[] copy(StreamRecord record, long expiry, byte[] properties) {
        return StreamRecord.encode(
                new Publish(
                        record.topic(),
                        record.payload(),
                        record.qos(),
                        record.retain(),
                        false,
                        0,
                        expiry,
                        properties),
                record.publisher(),
                record.key(),
                record.target());
    }

    /** The original's payload and properties, then its origin; QoS 1, without retain or expiry. */
    static byte[] rejected(String stream, Sequence options, StreamRecord record, Reason reason) {
        byte[] properties =
                UserProperties.append(
                        record.properties(),
                        ORIGINAL_STREAM,
                        stream,
                        Catalog.ORIGINAL_KEY,
                        record.key(),
                        "original-topic",
                        record.topic().toString(),
                        "original-publisher",
                        record.publisher(),
                        REASON,
                        reason.label());
        return encode(options.rejectedTopic(reason), record.payload(), properties);
    }

    /** Tells in its payload that the numbers from the next one to {@code last} are skipped. */
    static byte[] gapNotice(String stream, Sequence options, Checkpoint checkpoint, long last) {
        String json =
                "{\"key\":"
                        + quoted(checkpoint.key())
                        + (options.generation() == null
                                ? ""
                                : ",\"generation\":" + quoted(checkpoint.generation()))
                        + ",\"from\":"
                        + options.wrapped(checkpoint.next())
                        + ",\"to\":"
                        + options.wrapped(last)
                        + "}";
        byte[] properties =
                UserProperties.append(
                        Publish.NO_PROPERTIES,
                        ORIGINAL_STREAM,
                        stream,
                        Catalog.ORIGINAL_KEY,
                        checkpoint.key(),
                        REASON,
                        Reason.GAP.label());
        return encode(options.rejectedTopic(Reason.GAP), json.getBytes(UTF_8), properties);
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.chars()
                .forEach(each ->
                        out.append(
                                each < ' ' || each == '"' || each == '\\'
                                        ? "\\u%04x".formatted(each)
                                        : (char) each));
        return out.append('"').toString();
    }

    private static byte[] encode(TopicName topic, byte[] payload, byte[] properties) {
        return StreamRecord.encode(
                publish(topic, payload, properties), GateOptions.REJECTING_CLIENT, "", 0);
    }

    static Publish publish(TopicName topic, byte[] payload, byte[] properties) {
        return new Publish(topic, payload, 1, false, false, 0, -1, properties);
    }
}
