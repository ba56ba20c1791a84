package io.rotamq.core.stream.log;

/** Waits for a message to be committed to its stream. */
@FunctionalInterface
public interface AppendListener {
    /** Called once; {@code stored} is false if the log refused the message or failed. */
    void appended(boolean stored);
}
