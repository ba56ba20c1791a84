package io.rotamq.core.stream.gate;

import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;

/**
 * A key and generation as an operator sees it.
 *
 * @param generation empty if the stream has none
 * @param next the number that it waits for
 * @param missing how many numbers lie between that and the first parked record
 * @param age of the wait, in milliseconds
 */
public record WaitingKey(
        String key,
        String generation,
        long next,
        long missing,
        int parked,
        long age,
        boolean stopped) {
    static WaitingKey of(Checkpoint checkpoint, GateOptions.Sequence options, long now) {
        boolean waits = checkpoint.parked() > 0;
        return new WaitingKey(
                checkpoint.key(),
                checkpoint.generation(),
                checkpoint.next() == Checkpoint.UNKNOWN
                        ? Checkpoint.UNKNOWN
                        : options.wrapped(checkpoint.next()),
                waits ? Math.max(0, checkpoint.firstParked() - checkpoint.next()) : 0,
                checkpoint.parked(),
                waits ? Math.max(0, now - checkpoint.since) : 0,
                checkpoint.stopped);
    }

    public void writeTo(Encoder out) {
        out.text(key)
                .text(generation)
                .number(next)
                .number(missing)
                .number(parked)
                .number(age)
                .flag(stopped);
    }

    public static WaitingKey read(Decoder in) {
        return new WaitingKey(
                in.text(),
                in.text(),
                in.number(),
                in.number(),
                in.integer(),
                in.number(),
                in.flag());
    }
}
