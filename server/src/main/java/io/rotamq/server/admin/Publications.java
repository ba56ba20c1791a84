package io.rotamq.server.admin;

import io.rotamq.core.Submissions;
import io.rotamq.mqtt.Publish;

/** Passes messages published over HTTP to the core. Thread-safe. */
public interface Publications {
    Bounds bounds();

    void submit(Publish publish, Submissions.Answer answer);

    /**
     * The limits that MQTT clients have too.
     *
     * @param largest the size limit of a PUBLISH packet, in bytes
     * @param retain whether messages may be retained
     */
    record Bounds(long largest, int maximumQos, boolean retain) {}
}
