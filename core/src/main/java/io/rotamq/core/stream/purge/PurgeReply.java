package io.rotamq.core.stream.purge;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.Map;
import java.util.TreeMap;

/**
 * The committed result of a {@link PurgeRequest}.
 *
 * @param jobs the unfinished jobs among the records, over all groups
 * @param next where the next step begins; at or after {@code end} if none is needed
 * @param jobsByGroup by {@code $share/name/filter}
 */
public record PurgeReply(
        long records, long jobs, long next, long end, Map<String, Long> jobsByGroup) {
    public Encoder writeTo(Encoder out) {
        out.number(records).number(jobs).number(next).number(end);
        jobsByGroup.forEach((group, count) -> out.text(group).number(count));
        return out;
    }

    public static PurgeReply read(Decoder in) {
        return new PurgeReply(in.number(), in.number(), in.number(), in.number(), readGroups(in));
    }

    private static Map<String, Long> readGroups(Decoder in) {
        Map<String, Long> jobs = new TreeMap<>();
        while (in.hasMore()) {
            jobs.put(in.text(), in.number());
        }
        return jobs;
    }
}
