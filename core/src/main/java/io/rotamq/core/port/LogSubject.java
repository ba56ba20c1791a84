package io.rotamq.core.port;

import java.util.function.BiConsumer;

/** The client, group, peer or stream that a logged event concerns. */
public interface LogSubject {
    /** For events that concern the node as a whole. */
    LogSubject NODE = fields -> {};

    /** Passes each identifying field, name and raw value. The log quotes and escapes values. */
    void logFields(BiConsumer<String, String> fields);

    /** Repeated events with equal keys are summarised in one line. Called for every event. */
    default Object logKey() {
        return this;
    }

    /** A subject with a single field, for example {@code of("peer", "node-2")}. */
    static LogSubject of(String field, String value) {
        record Single(String field, String value) implements LogSubject {
            @Override
            public void logFields(BiConsumer<String, String> fields) {
                fields.accept(field, value);
            }
        }
        return new Single(field, value);
    }
}
