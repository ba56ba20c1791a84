package io.rotamq.core.job.request;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * The result of a {@link JobRequest}.
 *
 * @param next the offset at which a list goes on; negative at its end
 * @param decided the offsets that were retried or skipped
 */
public record JobReply(List<JobSnapshot> jobs, long next, List<Long> decided) {

    public Encoder writeTo(Encoder out) {
        return out.list(jobs, job -> JobCodec.write(out, job))
                .number(next)
                .list(decided, out::number);
    }

    public static JobReply read(Decoder in) {
        return new JobReply(in.list(() -> JobCodec.read(in)), in.number(), in.list(in::number));
    }
}
