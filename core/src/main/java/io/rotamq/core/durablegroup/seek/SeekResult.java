package io.rotamq.core.durablegroup.seek;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;

/**
 * What a {@link SeekRequest} does. As in the lag, a record counts whether or not the filter
 * matches.
 *
 * @param dropped the unfinished jobs that it passes
 * @param replayed the finished jobs that become unfinished
 * @param truncated retention has removed records that may be from the requested time or later
 * @param reach then the time from which on no record is missing; 0 if none is left to tell by
 */
public record SeekResult(long dropped, long replayed, boolean truncated, long reach) {
    public static final SeekResult NONE = new SeekResult(0, 0, false, 0);

    public static SeekResult sum(List<SeekResult> parts) {
        return parts.stream().reduce(NONE, SeekResult::plus);
    }

    public SeekResult plus(SeekResult other) {
        return new SeekResult(
                dropped + other.dropped,
                replayed + other.replayed,
                truncated || other.truncated,
                Math.max(reach, other.reach));
    }

    public Encoder writeTo(Encoder out) {
        return out.number(dropped).number(replayed).flag(truncated).number(reach);
    }

    public static SeekResult read(Decoder in) {
        return new SeekResult(in.number(), in.number(), in.flag(), in.number());
    }
}
