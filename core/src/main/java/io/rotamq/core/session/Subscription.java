package io.rotamq.core.session;

import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.publish.index.Ranked;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/**
 * One subscription of a session. Immutable: it is replaced when the client subscribes again.
 *
 * @param worker the session's membership of the group; null for a non-shared subscription
 * @param since the generation of the first SUBSCRIBE to the filter
 */
public record Subscription(
        Session session,
        SubscriptionFilter filter,
        Grant grant,
        @Nullable Worker worker,
        long since)
        implements Ranked {
    /** Subscriptions to the same filter are ordered by generation. */
    @Override
    public long position() {
        return generation();
    }

    public long generation() {
        return grant.generations()[0];
    }

    /**
     * Its stored form.
     *
     * @param sessionId the session's id in the store
     */
    SubscriptionRecord record(long sessionId) {
        return record(
                sessionId,
                filter,
                grant.withEnrollment(grant.terms().confirmed()),
                since,
                worker == null ? KeyFilter.ALL_KEYS : worker.keys());
    }

    static SubscriptionRecord record(
            long sessionId, SubscriptionFilter filter, Grant grant, long since, KeyFilter keys) {
        SubscriptionRecord.Options options =
                new SubscriptionRecord.Options(
                        grant.qos(),
                        grant.noLocal(),
                        grant.retainAsPublished(),
                        grant.explicitSettlement(),
                        grant.jobDetails(),
                        grant.terms());
        int[] identifiers = grant.identifiers();
        return new SubscriptionRecord(
                sessionId,
                filter,
                options,
                identifiers.length == 0 ? 0 : identifiers[0],
                grant.generations()[0],
                since,
                keys.globs());
    }
}
