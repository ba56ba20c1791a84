package io.rotamq.core;

import io.rotamq.core.ModelSession.ModelSubscription;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.store.BacklogRecord;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.DeliveryRecord.Stage;
import io.rotamq.core.store.InboundRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Ends a broker's process and starts another on what the disk holds. What was acknowledged has to
 * be there, what was acknowledged to be gone must not be; for what lies between, the simulation
 * goes on with what it finds.
 */
final class CrashChecker {
    private final Simulation simulation;

    CrashChecker(Simulation simulation) {
        this.simulation = simulation;
    }

    void crash() {
        simulation.endSessions();
        Machine machine = simulation.machine;
        int queued = machine.store().queued();
        int untold = simulation.random.nextBoolean() ? 0 : simulation.random.nextInt(queued + 1);
        simulation.trace("crash; %s of %s writes done, but not told", untold, queued);
        for (Link link : simulation.links) {
            link.severed(simulation.random.nextInt(link.toClient.size() + 1));
        }
        simulation.clients.forEach(ModelClient::crashed);
        StoreAudit audit = new StoreAudit(simulation);
        machine.crash(untold);
        simulation.forget();
        Entries entries = new Entries(simulation);
        simulation.now += simulation.random.nextInt(4) == 0 ? simulation.random.nextInt(40_000) : 0;
        simulation.step++;
        machine.restart();
        restoreSessions(entries);
        audit.checkMissing(entries);
        simulation.ended.forEach(session -> session.gone = true);
        simulation.ended.clear();
        simulation.wills.restart(entries);
        restoreRetained(entries);
        restoreObligations(entries);
        simulation.step++;
        for (DeliveryRecord record : entries.deliveries) {
            simulation.trace("  stored: %s of %s", record, entries.message(record.message()));
        }
        for (BacklogRecord record : entries.backlogs) {
            simulation.trace("  stored: %s of %s", record, entries.message(record.message()));
        }
        simulation.trace(
                "restarted with %s", simulation.sessions.stream().map(Object::toString).toList());
    }

    private void restoreSessions(Entries entries) {
        for (SessionRecord record : entries.sessions.values()) {
            if (record.isWill()) {
                continue;
            }
            ModelSession session = simulation.stored(record.id());
            simulation.check(
                    session != null && simulation.ended.contains(session),
                    "resurrected: %s of %s, %s",
                    record.id(),
                    record.clientId(),
                    session);
            Session core = core(record.clientId());
            simulation.check(
                    core != null && core.storeId() == record.id(), "not restored: %s", session);
            simulation.restored(session, core);
            session.losses++;
            session.usedPacketIds.clear();
            restoreSubscriptions(session);
            restoreInbound(session, entries);
        }
        for (ModelSession session : simulation.ended) {
            simulation.check(
                    !session.told || !session.core.isDurable() || session.hasEnded(),
                    "lost: %s",
                    session);
        }
        Set<Long> known = new HashSet<>(entries.sessions.keySet());
        entries.subscriptions.forEach(
                s -> simulation.check(known.contains(s.session()), "of no session: %s", s));
    }

    private @Nullable Session core(String clientId) {
        for (int i = 0; i < simulation.node().shards(); i++) {
            SessionEntry entry = simulation.node().shard(i).lifecycle().find(clientId);
            if (entry != null) {
                return entry.session();
            }
        }
        return null;
    }

    private void restoreSubscriptions(ModelSession session) {
        Set<SubscriptionFilter> filters = new HashSet<>(session.versions().keySet());
        session.core.subscriptions().forEach(s -> filters.add(s.filter()));
        for (SubscriptionFilter filter : filters) {
            Subscription found = session.core.subscription(filter);
            ModelSubscription is =
                    found == null ? null : session.subscription(found.grant().identifiers()[0]);
            simulation.check(
                    session.versions(filter).allows(is),
                    "%s of %s is %s, which is none of %s",
                    filter,
                    session,
                    found,
                    session.versions(filter));
            session.versions(filter).is(is);
            if (!Objects.equals(is, session.subscriptions.get(filter))) {
                session.changedStep = simulation.step;
            }
            if (is == null) {
                session.subscriptions.remove(filter);
            } else {
                checkSame(is, Objects.requireNonNull(found));
                session.subscriptions.put(filter, is);
                is.replayed().clear();
            }
        }
    }

    private void checkSame(ModelSubscription is, Subscription found) {
        List<String> keys = found.worker() == null ? List.of() : found.worker().keys().globs();
        simulation.check(
                found.grant().qos() == is.qos()
                        && found.grant().noLocal() == is.noLocal()
                        && found.grant().retainAsPublished() == is.retainAsPublished()
                        && (found.worker() == null || isSame(keys, is.keyFilters())),
                "restored as %s: %s",
                found,
                is);
    }

    private static boolean isSame(List<String> keys, List<String> asked) {
        return keys.equals(asked) || (keys.isEmpty() && asked.contains("*"));
    }

    private void restoreInbound(ModelSession session, Entries entries) {
        for (Map.Entry<Integer, Published> owned : List.copyOf(session.inbound.entrySet())) {
            int id = owned.getKey();
            Published message = owned.getValue();
            InboundRecord record = new InboundRecord(session.core.storeId(), id);
            simulation.check(
                    session.core.state().awaitsPubrel(id) == entries.inbound.contains(record),
                    "inbound %s is not as in the store",
                    id);
            if (!session.core.state().awaitsPubrel(id)) {
                simulation.check(
                        !message.safe || message.refused, "acknowledged, not owned: %s", message);
                simulation.check(!entries.hasMessage(message), "stored, not owned: %s", message);
                session.inbound.remove(id);
            }
        }
        for (InboundRecord record : entries.inbound) {
            int id = record.packetId();
            if (record.session() == session.core.storeId() && !session.inbound.containsKey(id)) {
                Published released = session.releasing.get(id);
                simulation.check(released != null, "PUBCOMP was sent, and yet owned: %s", id);
                session.inbound.put(id, released);
            }
        }
        session.releasing.clear();
    }

    private void restoreRetained(Entries entries) {
        Map<TopicName, Published> retained = simulation.ledger.retained;
        Set<TopicName> topics = new HashSet<>(simulation.ledger.versions().keySet());
        topics.addAll(entries.retained.keySet());
        topics.addAll(retained.keySet());
        for (TopicName topic : topics) {
            Integer number = entries.retained.get(topic);
            Published is = number == null ? null : simulation.ledger.message((int) number);
            if (!topic.toString().startsWith("w/")) {
                Versions<Published> versions = simulation.ledger.versions(topic);
                boolean expired = versions.allowsAny(m -> m.isExpired(simulation.now));
                simulation.check(
                        versions.allows(is) || (is == null && expired),
                        "retained for %s is %s, which is none of %s",
                        topic,
                        is,
                        versions);
                versions.is(is);
            }
            if (is == null) {
                retained.remove(topic);
            } else {
                retained.put(topic, is);
            }
        }
    }

    private void restoreObligations(Entries entries) {
        DeliveryLedger ledger = simulation.ledger;
        for (ExpectedDelivery obligation : ledger.obligations) {
            Group before = obligation.group;
            boolean isOver = false;
            if (before != null) {
                Group now = simulation.node().group(before.shareName(), before.filter());
                isOver = now == null;
                obligation.group = now == null ? before : now;
            }
            DeliveryRecord delivery = entries.delivered.get(obligation);
            // What waits for a group is nobody's when its last session has ended.
            BacklogRecord waiting = isOver ? null : entries.waiting.get(obligation);
            boolean kept = delivery != null || waiting != null;
            simulation.check(
                    !kept || !obligation.settled || isWill(obligation),
                    "finished long ago, and back: %s",
                    obligation);
            if (delivery != null) {
                goesOn(obligation, delivery);
            } else if (waiting != null && waiting.maybeSent()) {
                // Nobody else may have it; counted in the new process.
                obligation.closed = true;
            } else if (waiting != null) {
                simulation.check(
                        obligation.holder == null || obligation.holder.qos < 2,
                        "given to the next, but QoS 2 was sent: %s",
                        obligation);
                obligation.backlogOf = simulation.machine.crashes;
                begins(obligation);
            } else {
                obligation.lost = !obligation.finished && !isWill(obligation);
                obligation.closed = true;
                obligation.waived = !obligation.finished;
            }
        }
        begun(entries);
        ledger.exhausted = 0;
        simulation.keys.restart();
        simulation.orders.restart();
        simulation.affinity.restart();
    }

    /** A crash may have it published again. */
    private boolean isWill(ExpectedDelivery obligation) {
        return simulation.wills.isWill(obligation.message);
    }

    /** As if it had never been sent. */
    private static void begins(ExpectedDelivery obligation) {
        Exchange holder = obligation.holder;
        if (holder != null) {
            holder.session.exchanges.remove(holder.packetId, holder);
        }
        obligation.holder = null;
        obligation.first = null;
        obligation.sent = false;
        obligation.finished = false;
        obligation.rejected = false;
        reopen(obligation);
    }

    private static void reopen(ExpectedDelivery obligation) {
        obligation.waived = false;
        obligation.closed = false;
        obligation.passed = false;
        obligation.overtaking = null;
    }

    private void goesOn(ExpectedDelivery obligation, DeliveryRecord record) {
        Exchange holder = obligation.holder;
        ModelSession session = Objects.requireNonNull(simulation.stored(record.session()));
        int qos = Math.min(obligation.message.qos, record.options().qos());
        if (!simulation.sessions.contains(session)) {
            // Of a session that ended: its group has what it had, but for begun QoS 2.
            begins(obligation);
            obligation.closed =
                    obligation.group == null || (qos == 2 && record.stage() != Stage.QUEUED);
            obligation.lost = obligation.closed;
            obligation.waived = obligation.closed;
            return;
        }
        if (record.stage() == Stage.QUEUED) {
            simulation.check(
                    holder == null || holder.qos < 2,
                    "sent at QoS 2, but not written down: %s",
                    obligation);
            begins(obligation);
            return;
        }
        boolean same =
                holder != null && holder.session == session && holder.packetId == record.packetId();
        Exchange exchange =
                same && holder != null
                        ? holder
                        : new Exchange(obligation, session, record.packetId(), qos, null);
        if (!same) {
            // Sent by the process that ended, for all that anybody knows.
            exchange.losses = session.losses - 1;
        }
        boolean released = record.stage() == Stage.RELEASED;
        simulation.check(
                released || !exchange.pubrelSent, "PUBREL was sent, but not written: %s", exchange);
        simulation.check(
                holder == null || same || holder.qos < 2, "another has it: %s", obligation);
        if (holder != null && !same) {
            holder.session.exchanges.remove(holder.packetId, holder);
        }
        exchange.released = released;
        exchange.completed = false;
        session.exchanges.put(exchange.packetId, exchange);
        obligation.holder = exchange;
        obligation.sent = true;
        obligation.finished = released;
        obligation.rejected = false;
        reopen(obligation);
    }

    /** Exchanges that the simulation did not know of: their PUBLISH was not sent yet. */
    private void begun(Entries entries) {
        List<DeliveryRecord> unknown = new ArrayList<>(entries.deliveries);
        unknown.removeAll(new HashSet<>(entries.delivered.values()));
        for (DeliveryRecord record : unknown) {
            Published message = entries.message(record.message());
            ModelSession session = simulation.stored(record.session());
            if (message != null
                    && session != null
                    && simulation.sessions.contains(session)
                    && record.stage() != Stage.QUEUED) {
                ExpectedDelivery obligation =
                        ExpectedDelivery.to(message, session, record.options().identifiers()[0]);
                obligation.replayed = record.options().replayed();
                message.obligations.add(obligation);
                simulation.ledger.obligations.add(obligation);
                goesOn(obligation, record);
            }
        }
    }
}
