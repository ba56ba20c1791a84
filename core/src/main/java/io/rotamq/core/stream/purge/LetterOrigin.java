package io.rotamq.core.stream.purge;

import io.rotamq.core.stream.model.StreamDefinition;

/**
 * A group or a stream, as dead letters and rejected messages name it. A deleted stream's name can
 * be given to another, so only what was stored in a span of time is from this one.
 *
 * @param from wall-clock milliseconds, inclusive like {@code until}
 */
public record LetterOrigin(String name, long from, long until) {
    /** Whatever has had this name. */
    public static LetterOrigin named(String name) {
        return new LetterOrigin(name, 0, Long.MAX_VALUE);
    }

    /** A stream's id is the time of its creation. */
    public static LetterOrigin of(StreamDefinition stream) {
        return new LetterOrigin(stream.name(), stream.id(), Long.MAX_VALUE);
    }

    /** Whether a letter that names this origin and was stored at that time is from it. */
    public boolean covers(String origin, long time) {
        return name.equals(origin) && from <= time && time <= until;
    }
}
