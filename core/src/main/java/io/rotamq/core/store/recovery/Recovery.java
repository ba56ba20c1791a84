package io.rotamq.core.store.recovery;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.MessageSequence;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.IdGenerator;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StartCountRecord;
import java.util.List;

/**
 * Reads the store in dependency order, on one thread, before the shards run. Work that depends on
 * the time or involves other shards is queued for each shard's first turn.
 *
 * <p>A reference to a missing message belongs to a publish that was never acknowledged, and is
 * deleted; so is a message without references.
 */
public final class Recovery {
    private final Store store;
    private final IdGenerator ids;
    private final Routes routes;
    private final RetainedStore retained;
    private final BacklogRecovery backlogs;
    private final List<Target> shards;

    /** Deletions and corrections, written before anything else. */
    private final Batch repairs = new Batch();

    public Recovery(
            Store store,
            IdGenerator ids,
            Routes routes,
            RetainedStore retained,
            BacklogRecovery backlogs,
            List<Target> shards) {
        this.store = store;
        this.ids = ids;
        this.routes = routes;
        this.retained = retained;
        this.backlogs = backlogs;
        this.shards = shards;
    }

    /** The parts of one shard that recovery restores into. */
    public record Target(EventLoop loop, SessionLifecycle sessions, MessageSequence sequence) {}

    public void run(Store.Progress progress) {
        Target first = shards.getFirst();
        Clock clock = first.loop().clock();
        RecoveredMessages messages =
                new RecoveredMessages(clock, () -> first.sequence().nextIdentity(1));
        SessionRecovery sessions = new SessionRecovery(shards, messages, backlogs, repairs);
        RetainedRecovery retainedMessages =
                new RetainedRecovery(retained, sessions, clock, repairs);

        countStart();
        store.forEach(Kind.SESSION, sessions::session, progress);
        store.forEach(Kind.SUBSCRIPTION, sessions::subscription, progress);
        sessions.restoreSubscriptions();
        store.forEach(Kind.INBOUND, sessions::inbound, progress);
        store.forEach(Kind.RETAINED, retainedMessages::message, progress);
        store.forEach(Kind.REPLAY, retainedMessages::replay, progress);
        retainedMessages.finishReplay();
        store.forEach(
                Kind.MESSAGE,
                (key, value) -> messages.add(MessageRecord.read(key, value)),
                progress);
        store.forEach(
                Kind.META,
                (key, value) -> backlogs.restoreDispatched(key, value, messages, repairs));
        PageRecovery pages = new PageRecovery();
        store.forEach(
                Kind.BACKLOG,
                (key, value) -> {
                    if (SegmentRecord.isKey(key)) {
                        pages.add(SegmentRecord.read(key, value));
                    } else {
                        backlogs.restore(BacklogRecord.read(key, value), messages, repairs);
                    }
                },
                progress);
        pages.restore(sessions, backlogs, repairs);
        store.forEach(Kind.DELIVERY, sessions::delivery, progress);
        store.forEach(Kind.META, (key, value) -> backlogs.restoreOwnership(key, value, repairs));
        restoreTransfers(sessions);
        messages.forEachOrphan(number -> MessageRecord.delete(repairs, number));

        long lastArrival =
                Math.max(
                        Math.max(retainedMessages.lastArrival(), messages.lastArrival()),
                        pages.lastArrival());
        long now = clock.millis();
        shards.forEach(shard -> shard.sequence().startAfter(lastArrival, now));
        store.write(repairs.essential(), Unawaited.INSTANCE);
        sessions.resume();
        backlogs.fill();
    }

    private void restoreTransfers(SessionRecovery sessions) {
        Cluster cluster = backlogs.cluster();
        if (cluster == null) {
            return;
        }
        store.forEach(
                Kind.META,
                (key, value) -> {
                    cluster.replicated().restoreReceipt(key, value, sessions.uncommitted, repairs);
                    sessions.waiting(key, value);
                    sessions.transfer(key, value, cluster.transfers());
                    cluster.knownNodes().restore(key);
                });
    }

    /** Ids include the count of starts, so that none is reused. */
    private void countStart() {
        long[] starts = new long[1];
        store.forEach(
                Kind.META,
                (key, value) -> {
                    if (StartCountRecord.isKey(key)) {
                        starts[0] = StartCountRecord.read(value).starts();
                    }
                });
        StartCountRecord next = new StartCountRecord(starts[0] + 1);
        next.put(repairs);
        ids.start(next.starts());
        routes.startGenerations(ids.next());
    }

    /** Ignores the outcome of the repairs; a failure shows with the next commit. */
    private enum Unawaited implements Store.Commit {
        INSTANCE;

        @Override
        public void committed() {}

        @Override
        public void failed(Store.Failure failure) {}
    }
}
