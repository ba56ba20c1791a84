package io.rotamq.core.stream.deadletter;

import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import io.rotamq.mqtt.Internal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of a {@link DeadLetterRequest}.
 *
 * @param counts by group, the partition's letters that still await a decision
 * @param unscanned records that the counts do not cover yet; each request scans more of them
 * @param listed for a list
 * @param decided the offsets that were redriven or discarded
 */
@Internal
public record DeadLetterReply(
        Map<String, Long> counts, long unscanned, List<StreamRecord> listed, List<Long> decided) {
    public long count(String group) {
        return counts.getOrDefault(group, 0L);
    }

    public Encoder writeTo(Encoder out) {
        return out.list(counts.entrySet(), each -> out.text(each.getKey()).number(each.getValue()))
                .number(unscanned)
                .list(listed, each -> out.number(each.offset()).bytes(each.encoded()))
                .list(decided, out::number);
    }

    public static DeadLetterReply read(Decoder in) {
        Map<String, Long> counts = new TreeMap<>();
        in.list(() -> Map.entry(in.text(), in.number()))
                .forEach(each -> counts.put(each.getKey(), each.getValue()));
        return new DeadLetterReply(
                counts,
                in.number(),
                in.list(() -> new StreamRecord(in.number(), in.bytes())),
                in.list(in::number));
    }
}
