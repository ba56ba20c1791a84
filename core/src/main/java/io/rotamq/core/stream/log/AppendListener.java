package io.rotamq.core.stream.log;

/** Waits for a message to be committed to its stream. One method is called, once. */
@FunctionalInterface
public interface AppendListener {
    /** {@code stored} is false if the log refused the message or failed. */
    void appended(boolean stored);

    /** An {@link AppendFilter} has no room for this message; those around it may be stored. */
    default void refused() {
        appended(false);
    }
}
