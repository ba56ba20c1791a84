package io.rotamq.core.stream.seek;

import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;

/**
 * Moves a subscription, or only counts what that would do.
 *
 * @param replay it only goes back, and the unfinished jobs keep their attempts and delays
 * @param remembered the dropped jobs are stored as {@link DroppedJobs}
 */
public record SeekRequest(Position position, boolean replay, boolean dryRun, boolean remembered) {
    /** An older node would take any request for a plain seek, and carry it out. */
    public static final int FEATURE_LEVEL = 4;

    public static SeekRequest seek(Position position) {
        return new SeekRequest(position, false, false, false);
    }

    public static SeekRequest replay(Position position) {
        return new SeekRequest(position, true, false, false);
    }

    public SeekRequest withDryRun(boolean value) {
        return new SeekRequest(position, replay, value, remembered);
    }

    public Encoder writeTo(Encoder out) {
        return out.text(position.toString()).flag(replay).flag(dryRun).flag(remembered);
    }

    /** Reads what follows the position. Earlier releases send only that. */
    public static SeekRequest read(Position position, Decoder in) {
        return in.hasMore()
                ? new SeekRequest(position, in.flag(), in.flag(), in.flag())
                : seek(position);
    }
}
