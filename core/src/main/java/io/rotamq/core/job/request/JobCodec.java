package io.rotamq.core.job.request;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.job.retry.JobHistory;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The encoding of jobs between nodes. */
final class JobCodec {
    private JobCodec() {}

    static void write(Encoder out, JobSnapshot job) {
        writeId(out, job.id());
        out.number(job.partition()).number(job.offset()).constant(job.state());
        writeOptional(
                out, job.record(), record -> out.number(record.offset()).bytes(record.encoded()));
        out.number(job.attempts());
        writeOptional(out, job.history(), history -> writeHistory(out, history));
        writeOptional(out, job.run(), run -> out.text(run.worker()).number(run.age()));
        out.number(job.behind()).flag(job.parked());
    }

    static JobSnapshot read(Decoder in) {
        return new JobSnapshot(
                readId(in),
                in.integer(),
                in.number(),
                in.constant(JobSnapshot.State.values()),
                in.flag() ? new StreamRecord(in.number(), in.bytes()) : null,
                in.integer(),
                in.flag() ? readHistory(in) : null,
                in.flag() ? new JobSnapshot.Run(in.text(), in.number()) : null,
                in.number(),
                in.flag());
    }

    static void writeId(Encoder out, JobId id) {
        out.number(id.stream()).number(id.partition()).number(id.offset());
    }

    static JobId readId(Decoder in) {
        return new JobId(in.number(), in.integer(), in.number());
    }

    static <T> void writeOptional(Encoder out, @Nullable T value, Consumer<T> write) {
        out.flag(value != null);
        if (value != null) {
            write.accept(value);
        }
    }

    private static void writeHistory(Encoder out, JobHistory history) {
        out.number(history.failingSince()).number(history.failures()).number(history.nextTry());
        out.list(
                history.attempts(),
                each ->
                        out.number(each.number())
                                .number(each.time())
                                .text(each.worker())
                                .constant(each.reason())
                                .text(each.error()));
    }

    private static JobHistory readHistory(Decoder in) {
        return new JobHistory(
                in.number(),
                in.integer(),
                in.number(),
                in.list(() ->
                        new FailedAttempt(
                                in.integer(),
                                in.number(),
                                in.text(),
                                in.constant(FailureReason.values()),
                                in.text())));
    }
}
