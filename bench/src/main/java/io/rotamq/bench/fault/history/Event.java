package io.rotamq.bench.fault.history;

import org.jspecify.annotations.Nullable;

/**
 * Something that a client saw. A key's next message is sent only after the reply to the previous
 * one.
 */
public sealed interface Event {
    /** A PUBLISH, first or repeated, on the publisher's numbered connection. */
    record Sent(MessageId message, int connection) implements Event {}

    /** A positive PUBACK or PUBREC. */
    record Acknowledged(MessageId message) implements Event {}

    /** A message handed to the application; the position is a stream's "partition/offset". */
    record Delivered(
            String subscription, String client, MessageId message, @Nullable String position)
            implements Event {}

    /** What a worker's handler has reported of one attempt of a job. */
    record Attempt(
            Stage stage,
            String subscription,
            String worker,
            String jobId,
            MessageId message,
            int number)
            implements Event {
        public enum Stage {
            BEGAN,
            RETURNED,
            /** It was told to stop, and has. */
            STOPPED
        }
    }

    /** A worker's process has ended, and its handlers with it. */
    record WorkerExited(String worker) implements Event {}

    /** A positive CONNACK; a session is expected once a persistent client has had one. */
    record Connected(String client, String node, boolean sessionExpected, boolean sessionPresent)
            implements Event {}

    /** The cluster goes back to a backup that began after so many acknowledgements. */
    record Restored(int mark) implements Event {}

    /** Context for the reader of the history, which the checker ignores. */
    record Note(String text) implements Event {}
}
