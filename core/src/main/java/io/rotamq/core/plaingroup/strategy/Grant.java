package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.plaingroup.choice.JoinTerms;

/**
 * The granted subscription options that apply to a delivery: those of one subscription, or of a
 * client's overlapping non-shared subscriptions merged into one copy.
 *
 * @param qos the highest granted QoS
 * @param noLocal whether any of the subscriptions excludes the client's own messages
 * @param identifiers the Subscription Identifiers, repeats preserved; empty for none
 * @param generations of the subscriptions, in the order of their filters
 * @param explicitSettlement whether a worker of a durable group has asked to settle its jobs by
 *     publishing
 * @param jobDetails whether it has asked for the id, time and publisher of its jobs
 * @param terms of a group's worker
 */
public record Grant(
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        int[] identifiers,
        long[] generations,
        boolean explicitSettlement,
        boolean jobDetails,
        JoinTerms terms) {
    private static final int[] NO_IDENTIFIERS = {};

    public Grant(
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            int[] identifiers,
            long[] generations) {
        this(
                qos,
                noLocal,
                retainAsPublished,
                identifiers,
                generations,
                false,
                false,
                JoinTerms.NONE);
    }

    public Grant withExplicitSettlement(boolean value) {
        return value == explicitSettlement
                ? this
                : new Grant(
                        qos,
                        noLocal,
                        retainAsPublished,
                        identifiers,
                        generations,
                        value,
                        jobDetails,
                        terms);
    }

    public Grant withJobDetails(boolean value) {
        return value == jobDetails
                ? this
                : new Grant(
                        qos,
                        noLocal,
                        retainAsPublished,
                        identifiers,
                        generations,
                        explicitSettlement,
                        value,
                        terms);
    }

    public Grant withEnrollment(JoinTerms value) {
        return value.equals(terms)
                ? this
                : new Grant(
                        qos,
                        noLocal,
                        retainAsPublished,
                        identifiers,
                        generations,
                        explicitSettlement,
                        jobDetails,
                        value);
    }

    /** QoS of a delivery under this grant [MQTT-4.8.2-3]. */
    public int qosOf(Message message) {
        return Math.min(message.qos(), qos);
    }

    /** The RETAIN flag of a live delivery [MQTT-3.3.1-12] [MQTT-3.3.1-13]. */
    public boolean retains(Message message) {
        return retainAsPublished && message.publish().retain();
    }

    /** The grant of one subscription; {@code identifier} 0 for none. */
    public static Grant of(
            int qos, boolean noLocal, boolean retainAsPublished, int identifier, long generation) {
        int[] identifiers = identifier == 0 ? NO_IDENTIFIERS : new int[] {identifier};
        return new Grant(qos, noLocal, retainAsPublished, identifiers, new long[] {generation});
    }
}
