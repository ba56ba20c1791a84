package io.rotamq.core.admin.latency;

import java.util.Locale;

/** The intervals that a node measures. */
public enum Latency {
    DELIVERY(
            "Time from a message's arrival at this node to its first PUBLISH to a subscriber,"
                    + " without retained replays and the jobs of durable groups"),
    ACK("Time from a PUBLISH to the subscriber's PUBACK or PUBCOMP"),
    COMMIT("Time from submitting a batch of session records to the store to its commit");

    private final String help;

    Latency(String help) {
        this.help = help;
    }

    /** The metric's name without prefix and unit. */
    public String metric() {
        return name().toLowerCase(Locale.ROOT) + "_latency";
    }

    public String help() {
        return help;
    }
}
