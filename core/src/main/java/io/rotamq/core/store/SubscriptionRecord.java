package io.rotamq.core.store;

import io.rotamq.core.plaingroup.choice.ClientChoice;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;

/**
 * A subscription of a durable session.
 *
 * @param identifier the Subscription Identifier; 0 for none
 * @param generation of the latest SUBSCRIBE
 * @param since the generation of the first SUBSCRIBE, which orders the workers of a group
 * @param keys globs of the routing keys that it accepts; empty for all keys
 */
public record SubscriptionRecord(
        long session,
        SubscriptionFilter filter,
        Options options,
        int identifier,
        long generation,
        long since,
        List<String> keys) {
    private static final int VERSION = 1;

    /** Adds the group's choice. Earlier releases read every record that has none. */
    private static final int WITH_CHOICE = 2;

    /** Whether it is a non-shared subscription whose messages are queued. */
    public boolean queuesNonShared() {
        return !filter.isShared() && options.qos() > 0;
    }

    /**
     * The subscription options that affect deliveries.
     *
     * @param terms is stored as confirmed
     */
    public record Options(
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            boolean explicitSettlement,
            boolean jobDetails,
            JoinTerms terms) {}

    public void put(Batch batch) {
        ClientChoice choice = options.terms().choice();
        batch.put(Kind.SUBSCRIPTION).u64(session).utf8(filter.toString()).value();
        batch.u8(choice == null ? VERSION : WITH_CHOICE);
        batch.u8(
                options.qos()
                        | (options.noLocal() ? 4 : 0)
                        | (options.retainAsPublished() ? 8 : 0)
                        | (options.explicitSettlement() ? 16 : 0)
                        | (options.jobDetails() ? 32 : 0));
        batch.varint(identifier).varint(generation).varint(since);
        RecordFields.texts(batch, keys);
        if (choice != null) {
            RecordFields.text(batch, choice.toString());
        }
        batch.end();
    }

    public static void delete(Batch batch, long session, SubscriptionFilter filter) {
        batch.delete(Kind.SUBSCRIPTION).u64(session).utf8(filter.toString()).end();
    }

    public static SubscriptionRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.SUBSCRIPTION, key);
        long session = name.u64();
        SubscriptionFilter filter = SubscriptionFilter.parse(name.textBefore(0));
        if (filter == null) {
            throw name.damaged();
        }
        RecordReader in = RecordReader.value(Kind.SUBSCRIPTION, value, WITH_CHOICE);
        int flags = in.u8();
        int identifier = (int) in.varint();
        long generation = in.varint();
        long since = in.varint();
        List<String> keys = new ArrayList<>();
        for (int rest = in.count(); rest > 0; rest--) {
            keys.add(in.text());
        }
        ClientChoice choice = in.version() == WITH_CHOICE ? ClientChoice.parse(in.text()) : null;
        in.end();
        Options options =
                new Options(
                        flags & 3,
                        (flags & 4) != 0,
                        (flags & 8) != 0,
                        (flags & 16) != 0,
                        (flags & 32) != 0,
                        JoinTerms.of(choice, false));
        return new SubscriptionRecord(
                session, filter, options, identifier, generation, since, keys);
    }
}
