package io.rotamq.core.admin.trace;

import java.util.Locale;
import java.util.Map;

/**
 * One recorded step.
 *
 * @param time wall-clock milliseconds
 * @param fields those that apply: strings, numbers, booleans, lists, and the payload's bytes
 */
public record TraceEvent(long time, Step type, Map<Field, Object> fields) {
    /** The steps that a message or a connection may take. */
    public enum Step {
        CONNECT,
        PUBLISH,
        MATCH,
        EXCLUDE,
        QUEUE,
        CHOOSE,
        FORWARD,
        RECEIVE,
        SEND,
        ACK,
        RETURN,
        DROP,
        REFUSE,
        DISCONNECT,

        DEAD_LETTER,
        GATE,
        DELAY,
        RELEASE,
        CANCEL,
        /** The broker on the other side of a bridge has the message. */
        BRIDGE
    }

    /** The attributes of an event. */
    public enum Field {
        MESSAGE,
        /** The id of a durable group's job, which a redrive does not change. */
        JOB,
        TOPIC,
        PUBLISHER,
        CLIENT,
        GROUP,
        GROUPS,
        PLAIN,
        CAPTURED,
        STREAM,
        PEER,
        STRATEGY,
        PASSED_OVER,
        SUBSCRIPTIONS,
        IDENTIFIERS,
        QOS,
        PACKET,
        PACKET_ID,
        DUP,
        PUBLISHER_DUP,
        RETAIN,
        ATTEMPT,
        COPY,
        OPERATION,
        REASON,
        DETAIL,
        COUNT,
        BYTES,
        PAYLOAD,
        AGE
    }

    /** Why a PUBLISH is not the first of its message. */
    public enum Copy {
        /** Another subscription of the same client matches too. */
        OVERLAP,
        /** The same delivery again, with DUP, on a resumed session. */
        RETRANSMISSION,
        /** A new delivery of a group's message after an unfinished one. */
        REDISPATCH
    }

    /** A worker that could not take a message. */
    public record PassedOver(String client, String reason) {}

    /** How constants are written in events. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
