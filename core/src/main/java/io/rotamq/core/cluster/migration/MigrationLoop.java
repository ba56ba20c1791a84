package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.migration.request.Request;
import io.rotamq.core.memory.paging.PageForwarding;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.WillScheduler;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.Will;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** A shard's timers, request identifiers and will publishing, as migration uses them. */
final class MigrationLoop {
    /** The low bits of a request identifier name its shard, so that the reply finds it. */
    private static final int SHARD_BITS = 6;

    /** Separates this node's unsolicited requests from the identifiers that it answers. */
    private static final long UNSOLICITED = 1L << 62;

    private final EventLoop loop;
    private final WillScheduler wills;
    private final AtomicLong requests;

    MigrationLoop(EventLoop loop, WillScheduler wills, AtomicLong requests) {
        this.loop = loop;
        this.wills = wills;
        this.requests = requests;
    }

    int index() {
        return loop.index();
    }

    /** The only method for other threads. */
    void execute(Runnable action) {
        loop.execute(action);
    }

    Timer schedule(long delayMillis, Runnable action) {
        return loop.schedule(now() + delayMillis, action);
    }

    long now() {
        return loop.now();
    }

    long wallMillis() {
        return loop.clock().wallMillis();
    }

    void flush() {
        loop.storage().flush();
    }

    PageForwarding pages() {
        return store().pager().forwarding();
    }

    MessageStore store() {
        return Objects.requireNonNull(loop.storage().messageStore());
    }

    Meter meter() {
        return loop.meter();
    }

    /** Also runs if the store has failed, which must not keep a session from leaving. */
    void afterCommit(Runnable action) {
        loop.storage().afterCommit(Journal.Action.eitherWay(action));
    }

    /** For a step after which another node deletes its copy. */
    void afterCommit(Runnable committed, Runnable failed) {
        loop.storage()
                .afterCommit(
                        new Journal.Action() {
                            @Override
                            public void committed() {
                                committed.run();
                            }

                            @Override
                            public void failed() {
                                failed.run();
                            }
                        });
    }

    /** Also waits for the QoS 2 publishes from and to a session, which other shards may commit. */
    void afterCommit(SessionEntry entry, Runnable action) {
        List<StoredMessage> messages = entry.session().transfer().uncommitted();
        afterCommit(() -> awaitPublishes(entry, messages, action));
    }

    private void awaitPublishes(SessionEntry entry, List<StoredMessage> messages, Runnable action) {
        if (entry.commits().isSettled() && messages.stream().allMatch(StoredMessage::isConfirmed)) {
            action.run();
        } else {
            schedule(1, () -> awaitPublishes(entry, messages, action));
        }
    }

    /** A request identifier that is unique on this node. */
    long request() {
        return requests.incrementAndGet() << SHARD_BITS | loop.index();
    }

    Request unsolicitedRequest(String node) {
        return new Request(node, UNSOLICITED | request());
    }

    static int shardOf(long request) {
        return (int) (request & (1 << SHARD_BITS) - 1);
    }

    /** Publishes a will that this node has taken from the registry. */
    void publish(Will will, String clientId, Runnable settled) {
        wills.publish(will, clientId, settled);
    }

    /** Counts a will that may or may not have been published; it is not published again. */
    void countUncertainWill() {
        loop.meter().count(Counter.CLUSTER_WILLS_UNCERTAIN);
    }
}
