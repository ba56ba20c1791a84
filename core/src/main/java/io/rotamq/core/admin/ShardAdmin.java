package io.rotamq.core.admin;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.retained.RetainedWriter;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs an operator's requests on one shard. Callable from any thread; callbacks run on the shard,
 * those of changes after their commit.
 */
public final class ShardAdmin {
    /** Messages dropped per task, so that a large purge does not stall the loop. */
    private static final int PURGE_BATCH = 2_000;

    private final EventLoop loop;
    private final SessionLifecycle sessions;
    private final GroupOwner groups;
    private final RetainedWriter retained;

    public ShardAdmin(
            EventLoop loop, SessionLifecycle sessions, GroupOwner groups, RetainedWriter retained) {
        this.loop = loop;
        this.sessions = sessions;
        this.groups = groups;
        this.retained = retained;
    }

    /** The result of one purge task; with {@code more}, the backlog is not empty yet. */
    public record Purged(long messages, boolean more, Outcome outcome) {}

    /**
     * Reads those of the given sessions that exist, in one task: the caller bounds their number.
     */
    public <T> void read(
            List<String> clientIds, Function<SessionEntry, T> view, Consumer<List<T>> then) {
        loop.execute(() ->
                then.accept(
                        clientIds.stream()
                                .map(sessions::find)
                                .filter(Objects::nonNull)
                                .map(view)
                                .toList()));
    }

    /**
     * The backlog of each selected worker, by client identifier, in a group that this shard owns.
     */
    public void backlogs(Group group, Set<String> clientIds, Consumer<Map<String, Long>> then) {
        Roster roster = group.roster();
        List<Worker> workers =
                IntStream.range(0, roster.size())
                        .mapToObj(i -> Worker.of(roster.worker(i)))
                        .filter(worker -> clientIds.contains(worker.recipient().clientId()))
                        .toList();
        loop.execute(() ->
                then.accept(
                        workers.stream()
                                .collect(
                                        Collectors.toMap(
                                                worker -> worker.recipient().clientId(),
                                                Worker::backlog,
                                                Long::sum))));
    }

    int shardCount() {
        return loop.settings().shards();
    }

    /** The recent refusals of one client, or with null of all. */
    public void refusals(@Nullable String clientId, Consumer<List<Refusal>> then) {
        loop.execute(() ->
                then.accept(
                        clientId == null
                                ? sessions.refusals().all()
                                : sessions.refusals().of(clientId)));
    }

    /** Closes the connection; the will and the session expiry apply as if it had been lost. */
    public void disconnect(String clientId, Consumer<Outcome> then) {
        loop.execute(() -> {
            SessionEntry entry = sessions.find(clientId);
            AttachedClient client = entry == null ? null : entry.client();
            if (client == null) {
                then.accept(entry == null ? Outcome.NOT_FOUND : Outcome.OFFLINE);
            } else {
                client.disconnect(ReasonCode.ADMINISTRATIVE_ACTION, "disconnected by an operator");
                then.accept(Outcome.DONE);
            }
        });
    }

    /** This shard's part of one drain. */
    public ShardDrain newDrain() {
        return new ShardDrain(loop, sessions);
    }

    /** This shard's part of a rebalance. */
    public ShardRebalance rebalance() {
        return new ShardRebalance(loop, sessions);
    }

    public void deleteSession(String clientId, Consumer<Outcome> then) {
        loop.execute(() -> {
            SessionEntry entry = sessions.find(clientId);
            if (entry == null) {
                then.accept(Outcome.NOT_FOUND);
            } else if (entry.migrationState() != SessionRecord.MigrationState.LOCAL) {
                then.accept(Outcome.MIGRATING);
            } else {
                sessions.kick(clientId);
                afterCommit(then);
            }
        });
    }

    /**
     * Ends one subscription of a session, unless its client is connected and would not learn of it.
     */
    public void unsubscribe(String clientId, SubscriptionFilter filter, Consumer<Outcome> then) {
        loop.execute(() -> {
            SessionEntry entry = sessions.find(clientId);
            if (entry == null) {
                then.accept(Outcome.NOT_FOUND);
            } else if (entry.migrationState() != SessionRecord.MigrationState.LOCAL) {
                then.accept(Outcome.MIGRATING);
            } else if (entry.client() == null
                    && entry.session().subscriptionEditor().expel(filter)) {
                sessions.endIfEmptied(entry);
                afterCommit(then);
            } else {
                then.accept(Outcome.NOT_FOUND);
            }
        });
    }

    /**
     * Drops a batch of at most {@code limit} of the oldest messages of a group that this shard
     * owns.
     */
    public void purge(Group group, long limit, Consumer<Purged> then) {
        loop.execute(() -> {
            long before = loop.meter().dropped(DropReason.PURGED);
            boolean more = groups.discard(group, (int) Math.min(limit, PURGE_BATCH));
            long dropped = loop.meter().dropped(DropReason.PURGED) - before;
            afterCommit(outcome -> then.accept(new Purged(dropped, more, outcome)));
        });
    }

    /** Stores and replicates a removal as an empty publish would, but delivers nothing. */
    void deleteRetained(TopicName topic, BooleanSupplier exists, Consumer<Outcome> then) {
        loop.execute(() -> {
            if (!exists.getAsBoolean()) {
                then.accept(Outcome.NOT_FOUND);
                return;
            }
            Publish empty =
                    new Publish(topic, new byte[0], 0, true, false, 0, -1, Publish.NO_PROPERTIES);
            retained.publish(new Message(empty, new Publisher("$admin"), 0, loop.now()));
            loop.meter().drop(DropReason.RETAINED_DELETED, 1, LogSubject.NODE, topic);
            afterCommit(then);
        });
    }

    /** Answers once the shard has handled what is in its mailbox. */
    public void catchUp(Consumer<Boolean> then) {
        loop.execute(() -> then.accept(true));
    }

    /** On the shard: answers when all that it has written so far is committed. */
    public void afterCommit(Consumer<Outcome> then) {
        loop.storage()
                .afterCommit(
                        Journal.Action.eitherWay(() ->
                                then.accept(
                                        loop.storage().hasFailed()
                                                ? Outcome.NOT_STORED
                                                : Outcome.DONE)));
    }
}
