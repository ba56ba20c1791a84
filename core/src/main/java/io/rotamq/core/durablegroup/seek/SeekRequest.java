package io.rotamq.core.durablegroup.seek;

import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;

/**
 * Moves a group, or only counts what that would do.
 *
 * @param replay it only goes back, and the unfinished jobs keep their attempts and delays
 */
public record SeekRequest(Position position, boolean replay, boolean dryRun) {

    public static SeekRequest seek(Position position) {
        return new SeekRequest(position, false, false);
    }

    public static SeekRequest replay(Position position) {
        return new SeekRequest(position, true, false);
    }

    public SeekRequest withDryRun(boolean value) {
        return new SeekRequest(position, replay, value);
    }

    /** The last flag asks a leader of 1.2.0 to store the {@link DroppedJobs}. */
    public Encoder writeTo(Encoder out) {
        return out.text(position.toString()).flag(replay).flag(dryRun).flag(true);
    }

    /** Reads what follows the position. */
    public static SeekRequest read(Position position, Decoder in) {
        return new SeekRequest(position, in.flag(), in.flag());
    }
}
