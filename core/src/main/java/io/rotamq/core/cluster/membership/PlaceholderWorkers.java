package io.rotamq.core.cluster.membership;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.registry.WorkerRecord;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Offline stand-ins for workers whose node has lost its registration, so that their groups keep
 * their backlogs and go on collecting. A placeholder lasts as long as its session, plus a grace
 * period in which the node can register again or the client can subscribe elsewhere.
 *
 * <p>Records of persistent workers are not leased, so the surviving nodes remove them here. Guarded
 * by the monitor of {@link MembershipIndex}.
 */
public final class PlaceholderWorkers {
    private static final long NOT_STARTED = Long.MAX_VALUE;

    private final LocalNode node;
    private final Registry registry;
    private final long grace;
    private final Predicate<RegistryKey.OfWorker> sessionExists;
    private final Map<RegistryKey.OfWorker, Placeholder> placeholders = new LinkedHashMap<>();
    private long positions;

    public PlaceholderWorkers(
            LocalNode node,
            Registry registry,
            long grace,
            Predicate<RegistryKey.OfWorker> sessionExists) {
        this.node = node;
        this.registry = registry;
        this.grace = grace;
        this.sessionExists = sessionExists;
    }

    boolean isEmpty() {
        return placeholders.isEmpty();
    }

    /** Must precede the withdrawal of the real worker, which might end the group. */
    void add(RegistryKey.OfWorker key, WorkerRecord record) {
        SubscriptionFilter filter = SubscriptionFilter.parse(key.group());
        if (filter == null || !filter.isShared() || placeholders.containsKey(key)) {
            return;
        }
        Worker worker =
                node.routes()
                        .admit(
                                filter,
                                new Recipient.Placeholder(
                                        key.node(), key.clientId(), record.durable()),
                                RemoteRoutes.grant(record),
                                KeyFilter.of(record.keys()),
                                added ->
                                        added.group()
                                                .workers()
                                                .admit(added, Roster.ELSEWHERE | ++positions));
        placeholders.put(key, new Placeholder(key, worker));
    }

    void remove(RegistryKey.OfWorker key) {
        Placeholder placeholder = placeholders.remove(key);
        if (placeholder != null && node.routes().leave(placeholder.worker)) {
            node.groupEnded(placeholder.worker.group());
        }
    }

    /** Restarts all grace periods: without the registry no node or client can come back. */
    void postpone() {
        placeholders.values().forEach(placeholder -> placeholder.deadline = NOT_STARTED);
    }

    /** Removes placeholders that have expired or been replaced, deleting their records first. */
    void expire(long now, Map<String, Entry> records) {
        Map<Group, Set<String>> clients = new HashMap<>();
        for (Placeholder placeholder : List.copyOf(placeholders.values())) {
            Entry record = records.get(placeholder.recordKey);
            if (record != null && sessionExists.test(placeholder.key)) {
                placeholder.deadline = NOT_STARTED;
                continue;
            }
            placeholder.deadline = Math.min(placeholder.deadline, now + grace);
            Set<String> joined =
                    clients.computeIfAbsent(
                            placeholder.worker.group(), PlaceholderWorkers::realWorkers);
            boolean nodeIsBack =
                    records.containsKey(new RegistryKey.OfNode(placeholder.key.node()).text());
            boolean replaced =
                    nodeIsBack ? !joined.isEmpty() : joined.contains(placeholder.key.clientId());
            if (replaced || now >= placeholder.deadline) {
                expire(placeholder, record);
            }
        }
    }

    private void expire(Placeholder placeholder, @Nullable Entry record) {
        if (record == null) {
            remove(placeholder.key);
        } else if (!placeholder.deleting) {
            placeholder.deleting = true;
            // Conditional, because its node may be back and have rewritten it.
            registry.write(
                    new Registry.Write(record.key(), null, record.revision(), false), placeholder);
        }
    }

    private static Set<String> realWorkers(Group group) {
        Set<String> clients = new HashSet<>();
        Roster roster = group.roster();
        for (int i = 0; i < roster.size(); i++) {
            Recipient session = roster.worker(i).recipient();
            if (!session.isPlaceholder()) {
                clients.add(session.clientId());
            }
        }
        return clients;
    }

    /** However a delete is answered, it is repeated until the watch shows the record gone. */
    private static final class Placeholder implements Registry.Answer {
        final RegistryKey.OfWorker key;
        final String recordKey;
        final Worker worker;
        long deadline = NOT_STARTED;
        volatile boolean deleting;

        Placeholder(RegistryKey.OfWorker key, Worker worker) {
            this.key = key;
            this.recordKey = key.text();
            this.worker = worker;
        }

        @Override
        public void written(long revision) {
            deleting = false;
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            deleting = false;
        }

        @Override
        public void failed(String reason) {
            deleting = false;
        }
    }
}
