package io.rotamq.core.stream.gate;

import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import org.jspecify.annotations.Nullable;

/**
 * What an operator asks of a partition's leader about waiting keys.
 *
 * @param key null to list all
 * @param generation null for those of the key that wait
 * @param number the most keys to list, or the number to set
 */
public record GapRequest(
        Action action, @Nullable String key, @Nullable String generation, long number) {
    /** Sent by position. */
    public enum Action {
        /** Answers with the stopped keys, and then those that have waited longest. */
        LIST,
        /** Skips the first gap; answers with the state before. */
        SKIP,
        /** Makes the number the next one; answers with the state after. */
        SET
    }

    public Encoder writeTo(Encoder out) {
        return optional(optional(out.constant(action), key), generation).number(number);
    }

    private static Encoder optional(Encoder out, @Nullable String text) {
        return text == null ? out.flag(false) : out.flag(true).text(text);
    }

    public static GapRequest read(Decoder in) {
        return new GapRequest(
                in.constant(Action.values()),
                in.flag() ? in.text() : null,
                in.flag() ? in.text() : null,
                in.number());
    }
}
