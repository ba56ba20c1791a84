package io.rotamq.core.admin.trace;

import io.rotamq.mqtt.Publish;

/** What a trace reads of a message. */
public interface TracedMessage {
    Publish publish();

    /** The publisher's client identifier; empty for the broker. */
    String publisherId();

    /** The same for every copy of the message, on every node. */
    long traceId();
}
