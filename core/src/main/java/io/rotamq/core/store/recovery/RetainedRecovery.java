package io.rotamq.core.store.recovery;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Clock;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.session.Session;
import io.rotamq.core.store.ReplayRecord;
import io.rotamq.core.store.RetainedRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Restores retained messages, and resumes their interrupted replay to new subscriptions. */
final class RetainedRecovery {
    private final RetainedStore retained;
    private final SessionRecovery sessions;
    private final Clock clock;
    private final Batch repairs;
    private @Nullable ReplayRecord current;
    private Set<TopicName> sent = new HashSet<>();
    private long lastArrival;

    RetainedRecovery(RetainedStore retained, SessionRecovery sessions, Clock clock, Batch repairs) {
        this.retained = retained;
        this.sessions = sessions;
        this.clock = clock;
        this.repairs = repairs;
    }

    void message(byte[] key, byte[] value) {
        RetainedRecord record = RetainedRecord.read(value);
        Message message = Message.restored(record.content(), clock);
        lastArrival = Math.max(lastArrival, message.arrival());
        if (!retained.restore(record, message)) {
            RetainedRecord.delete(repairs, message.topic());
        }
    }

    long lastArrival() {
        return lastArrival;
    }

    /** A replay's own record comes first, then one for each topic already sent. */
    void replay(byte[] key, byte[] value) {
        ReplayRecord record = ReplayRecord.read(key, value);
        TopicName topic = record.sentTopic();
        if (topic == null) {
            finishReplay();
            current = record;
        } else {
            sent.add(topic);
        }
    }

    void finishReplay() {
        ReplayRecord record = current;
        SubscriptionFilter filter = record == null ? null : record.filter();
        if (record != null && filter != null) {
            Session session = sessions.find(record.session());
            boolean resumed =
                    session != null
                            && session.restorer()
                                    .replay(record, retained.matching(filter.filter()), sent);
            if (!resumed) {
                ReplayRecord.delete(repairs, record.session(), record.id());
            }
        }
        current = null;
        sent = new HashSet<>();
    }
}
