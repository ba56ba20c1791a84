package io.rotamq.core.stream.peer;

import io.rotamq.core.stream.peer.PeerMessage.Attempt;
import io.rotamq.core.stream.peer.PeerMessage.AttemptResult;
import io.rotamq.core.stream.peer.PeerMessage.AttemptResults;
import io.rotamq.core.stream.peer.PeerMessage.RunningAttempts;
import io.rotamq.core.worker.JobResult;

/** Encodes {@link RunningAttempts} and {@link AttemptResults}, which earlier releases ignore. */
final class AttemptCodec {
    private AttemptCodec() {}

    static void write(Encoder out, RunningAttempts message) {
        out.number(message.groupId()).list(message.attempts(), each -> write(out, each));
    }

    static void write(Encoder out, AttemptResults message) {
        out.number(message.groupId()).list(message.results(), each -> write(out, each));
    }

    private static void write(Encoder out, Attempt attempt) {
        out.number(attempt.partition()).number(attempt.offset()).number(attempt.number());
    }

    private static void write(Encoder out, AttemptResult ended) {
        write(out, ended.attempt());
        out.text(ended.key()).text(ended.worker()).text(ended.checkpointName());
        write(out, ended.result());
    }

    static void write(Encoder out, JobResult result) {
        out.constant(result.kind()).number(result.delay() + 1).text(result.detail());
    }

    static RunningAttempts readRunning(Decoder in) {
        return new RunningAttempts(in.number(), in.list(() -> readAttempt(in)));
    }

    static AttemptResults readResults(Decoder in) {
        return new AttemptResults(in.number(), in.list(() -> readResult(in)));
    }

    private static Attempt readAttempt(Decoder in) {
        return new Attempt(in.integer(), in.number(), in.integer());
    }

    private static AttemptResult readResult(Decoder in) {
        return new AttemptResult(
                readAttempt(in), in.text(), in.text(), in.text(), readJobResult(in));
    }

    static JobResult readJobResult(Decoder in) {
        return new JobResult(in.constant(JobResult.Kind.values()), in.number() - 1, in.text());
    }
}
