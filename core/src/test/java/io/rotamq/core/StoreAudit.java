package io.rotamq.core;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Compares the store with what has to be in it: at a crash, that nothing is missing; when all is at
 * rest, that it holds what the broker has in memory, and nothing else.
 */
final class StoreAudit {
    /** Reasons for which a message may be gone that a session or group is owed durably. */
    private static final List<DropReason> EXCUSES =
            List.of(
                    DropReason.QUEUE_FULL,
                    DropReason.BACKLOG_FULL,
                    DropReason.LANE_FULL,
                    DropReason.KEY_FILTERED,
                    DropReason.QOS2_SESSION_ENDED,
                    DropReason.MEMORY,
                    // With more identifiers than one it may be, where fitsAll says no.
                    DropReason.TOO_LARGE);

    private final Simulation simulation;

    /** The process whose doings are in question. */
    private final Node node;

    StoreAudit(Simulation simulation) {
        this.simulation = simulation;
        this.node = simulation.node();
    }

    /** What was acknowledged and is not finished is there, or its loss was counted. */
    void checkMissing(Entries entries) {
        long excused = EXCUSES.stream().mapToLong(node::dropped).sum();
        List<ExpectedDelivery> missing =
                simulation.ledger.obligations.stream()
                        .filter(o -> isOwed(o) && !entries.holds(o))
                        .toList();
        simulation.check(
                missing.size() <= excused,
                "%s were counted, but these are missing: %s",
                excused,
                missing);
    }

    private boolean isOwed(ExpectedDelivery o) {
        Published message = o.message;
        boolean open = !o.finished && !o.rejected && !o.closed && !o.waived && !o.replayed;
        if (!open
                || !o.firm
                || !message.safe
                || message.qos == 0
                || !simulation.fitsAll(message)
                || message.isExpired(simulation.now)) {
            return false;
        }
        Group group = o.group;
        if (group == null) {
            return o.granted > 0 && simulation.sessions.contains(o.session);
        }
        boolean begun = o.holder != null && o.holder.qos == 2 && o.holder.session.hasEnded();
        return !begun && !group.hasEnded() && hasDurableWorker(group);
    }

    private boolean hasDurableWorker(Group group) {
        return simulation.sessions.stream()
                .anyMatch(session ->
                        session.core.isDurable()
                                && session.subscriptions.keySet().stream()
                                        .anyMatch(f -> DeliveryLedger.isOf(group, f)));
    }

    /** All is at rest, and the disk has done everything. */
    void checkSettled() {
        Entries entries = new Entries(simulation);
        checkMissing(entries);
        checkSessions(entries);
        checkFinished(entries);
        checkMessages(entries);
        checkRetained(entries);
        for (ExpectedDelivery o : simulation.ledger.obligations) {
            o.settled = isOver(o);
        }
        simulation.ended.forEach(session -> session.gone = true);
        simulation.ended.clear();
        for (ModelSession session : simulation.sessions) {
            session.versions().values().forEach(Versions::allSafe);
        }
        simulation.ledger.versions().values().forEach(Versions::allSafe);
    }

    private void checkSessions(Entries entries) {
        Set<Long> sessions = new HashSet<>();
        Map<Long, Set<String>> subscriptions = new HashMap<>();
        Set<InboundRecord> inbound = new HashSet<>();
        Map<Long, Integer> deliveries = new HashMap<>();
        for (DeliveryRecord record : entries.deliveries) {
            deliveries.merge(record.session(), 1, Integer::sum);
        }
        for (ModelSession session : simulation.sessions) {
            Session core = session.core;
            if (!core.isDurable()) {
                continue;
            }
            long number = core.storeId();
            sessions.add(number);
            session.subscriptions
                    .keySet()
                    .forEach(f ->
                            subscriptions
                                    .computeIfAbsent(number, n -> new HashSet<>())
                                    .add(f.toString()));
            session.inbound.keySet().forEach(id -> inbound.add(new InboundRecord(number, id)));
            int stored = deliveries.getOrDefault(number, 0);
            simulation.check(
                    stored <= core.inflight() + core.queued(),
                    "%s deliveries are stored for %s, which has %s",
                    stored,
                    session,
                    core.inflight() + core.queued());
            SessionRecord record = entries.sessions.get(number);
            simulation.check(
                    record != null
                            && record.expiry() == core.expiryInterval()
                            && (record.offlineSince() == SessionRecord.CONNECTED)
                                    == core.isOnline(),
                    "%s is stored as %s",
                    session,
                    record);
            simulation.check(!isOver(record), "it has expired, and is there: %s", session);
        }
        Map<Long, Set<String>> stored = new HashMap<>();
        for (SubscriptionRecord record : entries.subscriptions) {
            stored.computeIfAbsent(record.session(), n -> new HashSet<>())
                    .add(record.filter().toString());
        }
        sessions.addAll(checkWillsOfCleanSessions(entries));
        simulation.check(
                entries.sessions.keySet().equals(sessions),
                "sessions are %s, not %s",
                entries.sessions,
                sessions);
        simulation.check(
                stored.equals(subscriptions),
                "subscriptions are %s, not %s",
                stored,
                subscriptions);
        simulation.check(
                entries.inbound.equals(inbound), "inbound is %s, not %s", entries.inbound, inbound);
    }

    /** Exactly those of the open connections are stored. Returns the ids of their records. */
    private List<Long> checkWillsOfCleanSessions(Entries entries) {
        List<SessionRecord> wills =
                entries.sessions.values().stream().filter(SessionRecord::isWill).toList();
        List<String> stored = wills.stream().map(SessionRecord::clientId).sorted().toList();
        List<String> expected =
                IntStream.range(0, node.shards())
                        .mapToObj(shard -> node.shard(shard).lifecycle().all())
                        .flatMap(List::stream)
                        .filter(entry -> !entry.session().isDurable() && entry.will() != null)
                        .map(SessionEntry::clientId)
                        .sorted()
                        .toList();
        simulation.check(stored.equals(expected), "wills are of %s, not of %s", stored, expected);
        return wills.stream().map(SessionRecord::id).toList();
    }

    /** The time while the process was down counts. */
    private boolean isOver(SessionRecord record) {
        return record.offlineSince() != SessionRecord.CONNECTED
                && record.expiry() != Session.NEVER
                && record.offlineSince() + record.expiry() * 1_000
                        < node.shared().ports().clock().wallMillis();
    }

    /** What is finished is not there any more. */
    private void checkFinished(Entries entries) {
        for (ExpectedDelivery o : simulation.ledger.obligations) {
            simulation.check(!isOver(o) || !entries.holds(o), "finished, but stored: %s", o);
        }
        Map<String, Integer> backlogs = new HashMap<>();
        for (BacklogRecord record : entries.backlogs) {
            backlogs.merge(record.group(), 1, Integer::sum);
        }
        node.forEachGroup(group -> {
            Integer stored = backlogs.remove(group.toString());
            simulation.check(
                    stored == null || stored <= group.pending(),
                    "%s are stored for %s, which has %s",
                    stored,
                    group,
                    group.pending());
        });
        simulation.check(backlogs.isEmpty(), "backlogs of nobody: %s", backlogs);
    }

    private static boolean isOver(ExpectedDelivery o) {
        return (o.finished || o.rejected) && (o.holder == null || o.holder.completed);
    }

    private void checkMessages(Entries entries) {
        Set<Long> referred = new HashSet<>();
        entries.deliveries.forEach(record -> referred.add(record.message()));
        entries.backlogs.forEach(record -> referred.add(record.message()));
        simulation.check(
                entries.messages.keySet().equals(referred),
                "messages are %s, referred to are %s",
                entries.messages,
                referred);
    }

    private void checkRetained(Entries entries) {
        Map<TopicName, Integer> expected = new HashMap<>();
        simulation.ledger.retained.forEach((topic, m) -> expected.put(topic, m.number));
        Map<TopicName, Integer> stored = new HashMap<>(entries.retained);
        Set<TopicName> either = new HashSet<>(stored.keySet());
        either.addAll(expected.keySet());
        for (TopicName topic : either) {
            Published latest = simulation.ledger.retained.get(topic);
            boolean gone = latest != null && latest.isExpired(simulation.now);
            if (gone || topic.toString().startsWith("w/")) {
                stored.remove(topic);
                expected.remove(topic);
            }
        }
        simulation.check(stored.equals(expected), "retained are %s, not %s", stored, expected);
    }
}
