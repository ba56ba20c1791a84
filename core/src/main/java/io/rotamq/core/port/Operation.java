package io.rotamq.core.port;

import java.util.Locale;

/** The client operation that the broker refused. */
public enum Operation {
    CONNECT("connect_refused"),
    PUBLISH("publish_refused"),
    SUBSCRIBE("subscribe_refused"),
    /** Staying connected: the broker closed an established connection. */
    CONNECTION("client_disconnected");

    private final String event;

    Operation(String event) {
        this.event = event;
    }

    /** Name of the refusal in the log. */
    String event() {
        return event;
    }

    /** Label value of the metric. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
