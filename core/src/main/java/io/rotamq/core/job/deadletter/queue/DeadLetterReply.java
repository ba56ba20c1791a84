package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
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
 * @param expiring the groups with a letter that the stream's retention will soon remove
 */
public record DeadLetterReply(
        Map<String, Long> counts,
        long unscanned,
        List<StreamRecord> listed,
        List<Long> decided,
        List<String> expiring,
        Findings findings) {
    public long count(String group) {
        return counts.getOrDefault(group, 0L);
    }

    public Encoder writeTo(Encoder out) {
        out.list(counts.entrySet(), each -> out.text(each.getKey()).number(each.getValue()))
                .number(unscanned)
                .list(listed, each -> out.number(each.offset()).bytes(each.encoded()))
                .list(decided, out::number)
                .list(expiring, out::text);
        return findings.writeTo(out);
    }

    public static DeadLetterReply read(Decoder in) {
        Map<String, Long> counts = new TreeMap<>();
        in.list(() -> Map.entry(in.text(), in.number()))
                .forEach(each -> counts.put(each.getKey(), each.getValue()));
        return new DeadLetterReply(
                counts,
                in.number(),
                in.list(() -> new StreamRecord(in.number(), in.bytes())),
                in.list(in::number),
                in.hasMore() ? in.list(in::text) : List.of(),
                in.hasMore() ? Findings.read(in) : Findings.NONE);
    }
}
