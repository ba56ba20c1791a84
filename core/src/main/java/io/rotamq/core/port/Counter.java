package io.rotamq.core.port;

/** What the core counts, apart from discarded messages ({@link DropReason}). */
public enum Counter {
    CONNECTIONS_OPENED("connections_opened", "Network connections accepted"),
    CONNECTIONS_CLOSED("connections_closed", "Network connections closed"),
    CONNECTS_ACCEPTED("connects_accepted", "CONNECT packets answered with success"),
    CONNECTS_REFUSED("connects_refused", "CONNECT packets refused"),
    PROTOCOL_ERRORS("protocol_errors", "Connections closed for malformed or illegal packets"),
    KEEP_ALIVE_TIMEOUTS("keep_alive_timeouts", "Connections closed because the client was silent"),
    TAKEOVERS("takeovers", "Connections closed because the client connected again"),
    SESSIONS_CREATED("sessions_created", "Sessions created"),
    SESSIONS_ENDED("sessions_ended", "Sessions ended"),
    SESSIONS_MOVED("sessions_moved", "Sessions that went on at another node"),
    SESSIONS_RESUMED("sessions_resumed", "Sessions resumed by a reconnect"),
    SUBSCRIBED("subscriptions_added", "Subscriptions added"),
    UNSUBSCRIBED("subscriptions_removed", "Subscriptions removed"),
    SUBSCRIPTIONS_BEYOND(
            "subscriptions_beyond_bounds",
            "Stored subscriptions taken over at the start that the configuration would refuse now"),
    PUBLISHES_RECEIVED("publishes_received", "PUBLISH packets received, repeats excluded"),
    PUBLISHES_SENT("publishes_sent", "PUBLISH packets sent, resends included"),
    PUBLISHES_RESENT("publishes_resent", "PUBLISH packets sent again on resume with DUP"),
    SUBMITTED("publishes_submitted", "Messages published over HTTP"),
    BYTES_RECEIVED("payload_bytes_received", "Payload bytes received"),
    BYTES_SENT("payload_bytes_sent", "Payload bytes sent"),
    NOT_MATCHED("publishes_unmatched", "PUBLISH packets that matched no subscription"),
    SHARED_PASSED_OVER("shared_passed_over", "Times a worker was passed over"),
    SHARED_BACKLOGGED("shared_backlogged", "Messages that entered a group's backlog"),
    SHARED_REDISPATCHED("shared_redispatched", "Messages given back to their group"),
    SHARED_RECLAIMED("shared_reclaimed", "Offered messages resumed by their first holder"),
    ACKS_WITHHELD("acks_withheld", "Acknowledgements withheld because a group was behind"),
    LATE_ACKS("late_acks", "Acknowledgements for deliveries that are no longer in flight"),
    WILLS_PUBLISHED("wills_published", "Will messages published"),
    CLUSTER_DIRECTED("cluster_directed", "Group messages sent to workers on other nodes"),
    CLUSTER_PLAIN(
            "cluster_plain", "Messages sent to other nodes for their non-shared subscriptions"),
    CLUSTER_ARRIVED("cluster_arrived", "Messages that other nodes sent, repeats excluded"),
    CLUSTER_REPEATED("cluster_repeated", "Messages that other nodes sent again"),
    CLUSTER_RETAINED(
            "cluster_retained",
            "Changes of retained messages that other nodes sent, repeats included"),
    CLUSTER_REMOVALS_FORGOTTEN(
            "cluster_removals_forgotten",
            "Deletions of retained messages forgotten early because there were too many"),
    CLUSTER_REFUSED("cluster_refused", "Group messages that other nodes answered gone or busy"),
    CLUSTER_UNCERTAIN(
            "cluster_uncertain",
            "Messages that another node may or may not have received: QoS 1 may be duplicated"),
    CLUSTER_MOVES_UNHEARD(
            "cluster_moves_unheard",
            "Moves of sessions that stopped waiting for a node, whose messages may be late"),
    CLUSTER_WILLS_UNCERTAIN(
            "cluster_wills_uncertain",
            "Wills left unpublished because another node may have published them"),
    CLUSTER_ACKS_LATE(
            "cluster_acks_late", "Acknowledgements that left before other nodes had answered"),
    CLUSTER_SUBACKS_LATE(
            "cluster_subacks_late", "SUBACKs that left before other nodes could know of them"),
    SHARED_RETRIES_DELAYED(
            "shared_retries_delayed", "Redeliveries delayed because the message keeps failing"),
    PAGED_OUT("paged_out", "Queued messages written to pages on disk"),
    PAGED_IN("paged_in", "Queued messages taken from pages on disk"),
    DEAD_LETTERS("dead_letters", "Messages published to a dead-letter topic"),
    ACK_TIMEOUTS(
            "ack_timeouts", "Connections closed because a delivery was not acknowledged in time"),
    RATE_LIMIT_PAUSES("rate_limit_pauses", "Times that a client over its rate was slowed"),
    LOGINS_UNAVAILABLE("logins_unavailable", "Logins refused because they could not be checked"),
    AUTHORIZATION_FAILURES(
            "authorization_service_failures", "Failed calls to the authorization service"),
    DELAYED_STORED("delayed_stored", "Delayed messages stored by this node as their leader"),
    DELAYED_RELEASED("delayed_released", "Delayed messages published when they were due"),
    DELAYED_CANCELLED("delayed_cancelled", "Delayed messages that an operator cancelled");

    private final String metric;
    private final String help;

    Counter(String metric, String help) {
        this.metric = metric;
        this.help = help;
    }

    /** Name in snake case, without prefix and without {@code _total}. */
    public String metric() {
        return metric;
    }

    public String help() {
        return help;
    }
}
