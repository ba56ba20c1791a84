package io.rotamq.core.store.recovery;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ReplicatedNodes;
import io.rotamq.core.job.retry.FailureCounts.Attempts;
import io.rotamq.core.job.retry.RetryDelays;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.BacklogEntry;
import io.rotamq.core.plaingroup.Generations;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.DispatchedRecord;
import io.rotamq.core.store.ForwardKey;
import io.rotamq.core.store.KeyQueueRecord;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores the backlogs of groups. In a cluster, a group may have workers on nodes that are still
 * starting, so its messages are kept for a while if it has no local worker or loses the last. Owned
 * by the recovering thread, then by the first shard.
 */
public final class BacklogRecovery {
    private final EventLoop loop;
    private final Routes routes;
    private final MemoryBudget memory;
    private final GroupMailboxes mailboxes;
    private final @Nullable Cluster cluster;
    private final Map<Group, List<BacklogEntry>> backlogs = new LinkedHashMap<>();
    private final List<Orphan> orphans = new ArrayList<>();

    /** One in each recovered group, whose own workers may have expired or moved. */
    private final List<Worker> placeholders = new ArrayList<>();

    /** The segments of the groups that do not have them yet. */
    private final Map<SubscriptionFilter, List<SegmentRecord>> paged = new LinkedHashMap<>();

    /** The groups whose messages went to their shard's mailbox, until all such tasks have run. */
    private final Set<String> posted = new HashSet<>();

    private int postedTasks;

    private final Set<ForwardKey> inDoubt = new HashSet<>();

    /** By group, the ids in its {@link DispatchedRecord}s, until the store has been read. */
    private final Map<String, Set<Long>> dispatched = new HashMap<>();

    private long deadline = Long.MAX_VALUE;

    public BacklogRecovery(
            EventLoop loop,
            Routes routes,
            MemoryBudget memory,
            GroupMailboxes mailboxes,
            @Nullable Cluster cluster) {
        this.loop = loop;
        this.routes = routes;
        this.memory = memory;
        this.mailboxes = mailboxes;
        this.cluster = cluster;
    }

    /** Posts to the shard that owns a group. */
    public interface GroupMailboxes {
        void post(Group group, Consumer<GroupOwner> task);
    }

    private record Orphan(SubscriptionFilter group, BacklogEntry entry) {}

    /** Call before the backlogs are read. */
    void restoreDispatched(byte[] key, byte[] value, RecoveredMessages messages, Batch repairs) {
        DispatchedRecord record = DispatchedRecord.read(key, value);
        if (record == null) {
            return;
        }
        if (record.messages().stream().allMatch(id -> messages.get(id) == null)) {
            record.delete(repairs);
        } else {
            dispatched
                    .computeIfAbsent(record.group(), _ -> new HashSet<>())
                    .addAll(record.messages());
        }
    }

    /** Moves a dispatched message to the head of its key's queue, for this group alone. */
    private Message inOrderOf(String group, Message message) {
        StoredMessage stored = Objects.requireNonNull(message.stored());
        Set<Long> ids = dispatched.get(group);
        if (ids == null || !ids.contains(stored.id())) {
            return message;
        }
        Message first = message.withArrival(Generations.dispatched(0));
        first.store(null, stored);
        return first;
    }

    void restore(BacklogRecord record, RecoveredMessages messages, Batch repairs) {
        Message message = messages.get(record.message());
        if (message == null) {
            BacklogRecord.delete(repairs, record.group(), record.message());
            return;
        }
        ForwardKey forward = ForwardKey.parse(record.group());
        message = inOrderOf(forward == null ? record.group() : forward.group(), message);
        if (forward != null && cluster != null) {
            restoreForward(cluster.replicated(), forward, replay(record, message));
            return;
        }
        if (record.due() != RetryDelays.NONE) {
            Attempts attempts = Attempts.of(record.group(), message, record.failures());
            routes.failures().delays().merge(attempts, record.due());
        }
        SubscriptionFilter filter = SubscriptionFilter.parse(record.group());
        Group group = filter == null ? null : group(filter);
        if (!record.maybeSent() && group != null) {
            add(group, replay(record, message));
        } else if (!record.maybeSent() && filter != null && cluster != null) {
            orphans.add(new Orphan(filter, replay(record, message)));
        } else {
            BacklogRecord.delete(repairs, record.group(), record.message());
            loop.meter()
                    .drop(
                            record.maybeSent()
                                    ? DropReason.QOS2_SESSION_ENDED
                                    : DropReason.GROUP_ENDED,
                            LogSubject.of("group", record.group()));
        }
    }

    void restorePages(String group, List<SegmentRecord> segments) {
        paged.put(Objects.requireNonNull(SubscriptionFilter.parse(group)), segments);
    }

    private void restoreForward(ReplicatedNodes nodes, ForwardKey key, BacklogEntry entry) {
        MessageRef ref = Objects.requireNonNull(entry.ref());
        if (key.group().isEmpty()) {
            nodes.restoreForward(key.node(), entry.message(), ref);
        } else {
            inDoubt.add(key);
            nodes.inDoubt()
                    .resolve(
                            key,
                            accepted ->
                                    loop.execute(
                                            () -> settle(key, entry.message(), ref, accepted)));
        }
    }

    private void settle(ForwardKey key, Message message, MessageRef ref, boolean accepted) {
        MessageStore messageStore = Objects.requireNonNull(loop.storage().messageStore());
        inDoubt.remove(key);
        if (accepted) {
            messageStore.drop(ref);
        } else {
            MessageRef returned = MessageRef.backlog(ref.stored(), key.group());
            messageStore.markUnsent(returned);
            messageStore.deleteRecord(ref);
            orphans.add(
                    new Orphan(
                            Objects.requireNonNull(SubscriptionFilter.parse(key.group())),
                            new BacklogEntry(message, null, null, returned)));
        }
    }

    /** Call after the backlogs were read. Without one, a group's record has no meaning. */
    void restoreOwnership(byte[] key, byte[] value, Batch repairs) {
        KeyQueueRecord record = KeyQueueRecord.read(key, value);
        if (record == null) {
            return;
        }
        SubscriptionFilter filter =
                Objects.requireNonNull(SubscriptionFilter.parse(record.group()));
        if (cluster != null
                && (backlogs.containsKey(group(filter))
                        || unplacedGroups().contains(record.group()))) {
            cluster.replicated().recovered().restore(record);
        } else {
            KeyQueueRecord.delete(repairs, record.group());
        }
    }

    private Set<String> unplacedGroups() {
        Set<String> groups = new HashSet<>(posted);
        orphans.forEach(orphan -> groups.add(orphan.group().toString()));
        paged.keySet().forEach(group -> groups.add(group.toString()));
        inDoubt.forEach(key -> groups.add(key.group()));
        return groups;
    }

    private void reportRecovering() {
        if (cluster != null) {
            cluster.replicated().recovering(unplacedGroups());
        }
    }

    /** Null on a standalone node. */
    @Nullable Cluster cluster() {
        return cluster;
    }

    private @Nullable Group group(SubscriptionFilter filter) {
        String name = filter.shareName();
        return name == null ? null : routes.group(name, filter.filter());
    }

    private static BacklogEntry replay(BacklogRecord record, Message message) {
        StoredMessage stored = Objects.requireNonNull(message.stored());
        stored.addRecoveredReference();
        return new BacklogEntry(message, null, null, MessageStore.replay(record, stored));
    }

    private void add(Group group, BacklogEntry entry) {
        backlogs.computeIfAbsent(group, _ -> new ArrayList<>()).add(entry);
    }

    /**
     * Merges the backlogs, by arrival, with the messages that recovered sessions return. Under
     * {@code key_shared} they are appended instead: a queued message must follow the delivery that
     * holds its key, though two shards may have numbered their arrivals the other way round.
     */
    void fill() {
        dispatched.clear();
        drain(true);
        if (cluster == null) {
            dropPages();
        } else {
            routes.forEachGroup(this::addPlaceholder);
        }
        reportRecovering();
    }

    private void addPlaceholder(Group group) {
        SubscriptionFilter filter =
                Objects.requireNonNull(SubscriptionFilter.parse(group.toString()));
        placeholders.add(routes.admitPlaceholder(filter, true));
    }

    private void remove(Worker placeholder) {
        Group group = placeholder.group();
        if (routes.leave(placeholder)) {
            mailboxes.post(group, owner -> owner.end(group));
        }
    }

    private void drain(boolean starting) {
        for (SubscriptionFilter filter : List.copyOf(paged.keySet())) {
            Group group = group(filter);
            if (group != null) {
                orphans.removeIf(
                        orphan -> orphan.group().equals(filter) && addIfGroupExists(orphan));
                post(
                        group,
                        Objects.requireNonNullElseGet(backlogs.remove(group), ArrayList::new),
                        Objects.requireNonNull(paged.remove(filter)),
                        starting);
            }
        }
        backlogs.forEach((group, messages) -> post(group, messages, List.of(), starting));
        backlogs.clear();
    }

    private void post(
            Group group,
            List<BacklogEntry> messages,
            List<SegmentRecord> segments,
            boolean starting) {
        messages.sort(Comparator.comparingLong(next -> next.message().arrival()));
        for (BacklogEntry entry : messages) {
            group.addPending(entry.message());
            memory.charge(BacklogEntry.cost(entry.message()));
        }
        boolean appends = starting && group.ordersByKey() && !hasInDoubt(group);
        posted.add(group.toString());
        postedTasks++;
        mailboxes.post(
                group,
                owner -> {
                    List<BacklogEntry> head =
                            segments.isEmpty()
                                    ? messages
                                    : owner.restorePages(group, segments, messages);
                    if (appends && !head.isEmpty()) {
                        head.forEach(next -> owner.enqueue(group, next.message(), next.ref()));
                    } else {
                        owner.requeue(group, head);
                    }
                    loop.execute(this::placed);
                });
    }

    /**
     * Messages in doubt return later, and would pass an appended one. That may be older, since a
     * peer can have refused it and left the following ones unanswered.
     */
    private boolean hasInDoubt(Group group) {
        String name = group.toString();
        return inDoubt.stream().anyMatch(key -> key.group().equals(name));
    }

    /** Before its task, a group's shard would take the empty backlog for one that has moved. */
    private void placed() {
        if (--postedTasks == 0) {
            posted.clear();
            reportRecovering();
        }
    }

    private void dropPages() {
        paged.forEach((group, segments) ->
                segments.forEach(segment -> {
                    segment.delete(
                            Objects.requireNonNull(loop.storage().messageStore())
                                    .journal()
                                    .record());
                    loop.meter()
                            .drop(
                                    DropReason.GROUP_ENDED,
                                    segment.extent().messages(),
                                    LogSubject.of("group", group.toString()),
                                    null);
                }));
        paged.clear();
    }

    /**
     * Passes orphaned messages to groups that have appeared, and drops the rest at the deadline.
     */
    public void tick(long now) {
        placeOrphans(now);
        reportRecovering();
    }

    private void placeOrphans(long now) {
        if ((orphans.isEmpty() && paged.isEmpty() && placeholders.isEmpty())
                || cluster == null
                || cluster.membership().isOutdated()
                || !cluster.membership().isComplete()) {
            return;
        }
        if (deadline == Long.MAX_VALUE) {
            deadline = now + cluster.settings().peerWait();
        }
        orphans.removeIf(this::addIfGroupExists);
        loop.storage().flush();
        drain(false);
        placeholders.forEach(this::remove);
        placeholders.clear();
        if (now >= deadline) {
            orphans.forEach(this::drop);
            orphans.clear();
            dropPages();
        }
    }

    private boolean addIfGroupExists(Orphan orphan) {
        Group group = group(orphan.group());
        if (group != null) {
            add(group, orphan.entry());
        }
        return group != null;
    }

    private void drop(Orphan orphan) {
        loop.meter()
                .drop(DropReason.GROUP_ENDED, LogSubject.of("group", orphan.group().toString()));
        Objects.requireNonNull(loop.storage().messageStore())
                .drop(Objects.requireNonNull(orphan.entry().ref()));
    }
}
