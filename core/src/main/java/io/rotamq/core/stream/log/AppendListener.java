package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.Placement;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waits for a message to be committed to its stream. One method is called, once. */
@FunctionalInterface
public interface AppendListener {
    /** {@code stored} is false if the log refused the message or failed. */
    void appended(boolean stored);

    /** An {@link AppendFilter} has no room for this message; those around it may be stored. */
    default void refused() {
        appended(false);
    }

    /**
     * Who learns the record's place; null if nobody asks. It is called on the stream's shard before
     * the result, and not at all if the record waits at the gate or its place is not known.
     */
    default @Nullable Consumer<Placement> onPlaced() {
        return null;
    }
}
