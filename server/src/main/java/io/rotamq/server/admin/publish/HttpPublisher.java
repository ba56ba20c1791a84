package io.rotamq.server.admin.publish;

import io.rotamq.core.Submissions;
import io.rotamq.mqtt.Publish;

/** Passes messages published over HTTP to the core. Thread-safe. */
public interface HttpPublisher {
    Limits limits();

    void submit(Publish publish, Submissions.Answer answer);

    /**
     * The limits that MQTT clients have too.
     *
     * @param maxPacketSize the size limit of a PUBLISH packet, in bytes
     * @param retain whether messages may be retained
     */
    record Limits(long maxPacketSize, int maximumQos, boolean retain) {}
}
