package io.rotamq.core.registry;

import io.rotamq.core.registry.Fact.Agreement;
import io.rotamq.core.registry.Registry.Entry;
import io.rotamq.core.registry.Registry.Write;
import io.rotamq.core.session.Routes.Announcer;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Attachment;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's records in the registry up to date: its registration, the filters of its plain
 * subscribers and its group members. Records are leased, except those of persistent members, which
 * outlive their node. Shards report changes, and each record is rewritten until the registry
 * confirms it. All state is guarded by the monitor; writes of one key are issued in order.
 */
public final class Announcements implements Announcer {
    /** The value of a route with subscribers that outlive their node. */
    public static final String PERSISTENT_ROUTE = "persistent=1";

    private static final long RETRY = 1_000;

    private final String node;
    private final Registry registry;
    private final Map<String, Fact> facts = new LinkedHashMap<>();
    private final AtomicLong writes = new AtomicLong();
    private @Nullable Fact registration;
    private final boolean replicated;
    private @Nullable Fact storeRecord;
    private long lastWrite;
    private boolean begun;
    private long nextRetry;
    private long latest;

    /** The highest revision that the watch has reported; 0 before the first snapshot. */
    private long watched;

    public Announcements(String node, Registry registry) {
        this(node, registry, false);
    }

    /** With a {@code replicated} store, the routes of persistent sessions are not leased either. */
    public Announcements(String node, Registry registry, boolean replicated) {
        this.replicated = replicated;
        this.node = node;
        this.registry = registry;
    }

    /**
     * Registers the node and writes the records collected so far. Later changes are written at
     * once.
     */
    public synchronized void begin(NodeRecord record) {
        begun = true;
        if (replicated) {
            storeRecord = fact(new Keys.OfStore(node));
            storeRecord.leased = false;
            want(storeRecord, new Facts().with("incarnation", record.incarnation()).toString());
        }
        registration = fact(new Keys.OfNode(node));
        want(registration, record.toString());
        rewrite();
    }

    /** The revision of the latest confirmed record. */
    public synchronized long revision() {
        return latest;
    }

    /** The revision that includes all changes, removals too; 0 while one is pending. */
    public synchronized long settledRevision() {
        return unheld() == 0 ? lastWrite : 0;
    }

    /** Whether the registry has confirmed the record of this node's replicated store. */
    public synchronized boolean isStoreAnnounced() {
        return storeRecord != null && storeRecord.revision > 0;
    }

    /**
     * Removes the store's record, as nothing is left to adopt; call again until it returns true.
     */
    public synchronized boolean withdrawStore() {
        if (storeRecord == null) {
            return true;
        }
        if (storeRecord.held && storeRecord.value != null) {
            want(storeRecord, null);
        }
        return storeRecord.held;
    }

    /** The number of writes issued to the registry, for metrics. */
    public long writes() {
        return writes.get();
    }

    /** The number of records that the registry has not confirmed. */
    public synchronized int unheld() {
        return (int) facts.values().stream().filter(fact -> !fact.held).count();
    }

    public synchronized int size() {
        return facts.size();
    }

    @Override
    public synchronized void plain(TopicFilter filter, int shard, boolean subscribed) {
        Fact fact = fact(new Keys.OfRoute(node, filter.toString()));
        long bit = 1L << shard;
        fact.shards = subscribed ? fact.shards | bit : fact.shards & ~bit;
        wantRoute(fact);
    }

    @Override
    public void persistent(TopicFilter filter, int change) {
        if (replicated) {
            synchronized (this) {
                Fact fact = fact(new Keys.OfRoute(node, filter.toString()));
                fact.persistent += change;
                wantRoute(fact);
            }
        }
    }

    private void wantRoute(Fact fact) {
        fact.leased = fact.persistent == 0;
        String leasedValue = fact.shards == 0 ? null : "";
        want(fact, fact.leased ? leasedValue : PERSISTENT_ROUTE);
    }

    @Override
    public synchronized void present(Member member) {
        if (member.hasLeft()) {
            return;
        }
        Fact fact = fact(key(member));
        Member known = fact.member;
        if (known != null && known.place() > member.place()) {
            // This member belongs to an ending session whose client has already reconnected.
            return;
        }
        fact.member = member;
        MemberRecord record = record(member);
        fact.leased = !record.outlives() && !(replicated && record.durable());
        want(fact, record.toString());
    }

    @Override
    public synchronized void left(Member member) {
        Fact fact = fact(key(member));
        Member known = fact.member;
        if (known != null && !known.equals(member)) {
            // The client reconnected before its old session ended: keep the new member's record.
            return;
        }
        fact.member = null;
        want(fact, null);
    }

    private Keys key(Member member) {
        return new Keys.OfMember(node, member.group().toString(), member.recipient().clientId());
    }

    private static MemberRecord record(Member member) {
        Recipient session = member.recipient();
        Attachment attachment = session.attachment();
        int[] identifiers = member.grant().identifiers();
        return new MemberRecord(
                member.grant().qos(),
                session.isOnline(),
                session.isPersistent(),
                session.isDurable(),
                attachment == null ? 0 : attachment.window(),
                attachment == null ? Long.MAX_VALUE : attachment.largest(),
                member.keys().globs(),
                identifiers.length == 0 ? 0 : identifiers[0]);
    }

    private Fact fact(Keys key) {
        return facts.computeIfAbsent(key.text(), Fact::new);
    }

    private void want(Fact fact, @Nullable String value) {
        if (value != null && value.equals(fact.value)) {
            return;
        }
        if (value == null && fact.value == null) {
            forget(fact);
            return;
        }
        fact.value = value;
        if (begun) {
            write(fact);
        }
    }

    private void forget(Fact fact) {
        if (fact.value == null && !fact.underWay && (fact.held || fact.version == 0)) {
            facts.remove(fact.key, fact);
        }
    }

    private void write(Fact fact) {
        fact.held = false;
        fact.underWay = true;
        long version = ++fact.version;
        writes.incrementAndGet();
        String value = fact.value;
        // A later process of this node may have written the store's record again.
        long expected = fact.equals(storeRecord) ? fact.revision : Registry.ANY;
        registry.write(
                value == null
                        ? new Write(fact.key, null, expected, false)
                        : Write.put(fact.key, value, fact.leased),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        holds(fact, version, revision);
                    }

                    @Override
                    public void conflicted(@Nullable Entry present) {
                        holds(fact, version, expected);
                    }

                    @Override
                    public void failed(String reason) {
                        fails(fact, version);
                    }
                });
    }

    private void holds(Fact fact, long version, long revision) {
        List<Agreement> reached;
        synchronized (this) {
            if (version != fact.version) {
                return;
            }
            fact.underWay = false;
            fact.held = !replicated || fact.value == null || revision > fact.overwritten;
            fact.overwritten = 0;
            fact.revision = revision;
            lastWrite = Math.max(lastWrite, revision);
            if (fact.value != null) {
                latest = Math.max(latest, revision);
            }
            reached = fact.takeWaiting();
            keepNewerThanRegistration(fact);
            forget(fact);
        }
        reached.forEach(Agreement::holds);
    }

    /** Peers treat a record older than its node's registration as left over by a dead process. */
    private void keepNewerThanRegistration(Fact written) {
        if (registration == null || !registration.held) {
            return;
        }
        for (Fact fact :
                written.equals(registration) ? List.copyOf(facts.values()) : List.of(written)) {
            if (fact.held
                    && fact.value != null
                    && fact.revision < registration.revision
                    && fact.persistent == 0) {
                write(fact);
            }
        }
    }

    private synchronized void fails(Fact fact, long version) {
        if (version == fact.version) {
            fact.underWay = false;
        }
    }

    /** Periodically retries failed writes. */
    public synchronized void tick(long now) {
        if (begun && now >= nextRetry) {
            nextRetry = now + RETRY;
            rewrite();
        }
    }

    private void rewrite() {
        for (Fact fact : List.copyOf(facts.values())) {
            // The first snapshot usually shows that a recovered route is still there.
            if (!fact.held && !fact.underWay && (watched != 0 || fact.persistent == 0)) {
                write(fact);
            }
        }
    }

    /** Rewrites the records, because the leased ones have expired. */
    public synchronized void leaseLost() {
        latest = 0;
        lastWrite = 0;
        if (registration != null) {
            write(registration);
        }
        for (Fact fact : List.copyOf(facts.values())) {
            // The snapshot that follows shows whether a persistent route is missing.
            if (!fact.equals(registration) && fact.persistent == 0) {
                write(fact);
            }
        }
    }

    /** Restores a record of this node that someone else has deleted. */
    public synchronized void removed(String key, long revision) {
        Fact fact = facts.get(key);
        if (fact != null && fact.value != null && fact.held && fact.revision < revision) {
            fact.held = false;
        }
    }

    /**
     * Reconciles this node's records with a snapshot: rewrites those that are missing or wrong, and
     * removes those left by an earlier process.
     *
     * @return the members whose {@linkplain Member#since revision} has changed
     */
    public synchronized List<Member> snapshot(Collection<Entry> own, long revision) {
        // Writes race with the first snapshot. Later, a newer revision proves nothing: the
        // registry may have been restored from a backup.
        boolean first = watched == 0;
        if (revision < watched) {
            latest = Math.min(latest, revision);
        }
        watched = revision;
        List<Member> aged = new ArrayList<>(0);
        Map<String, Entry> present = new HashMap<>();
        own.forEach(entry -> present.put(entry.key(), entry));
        for (Fact fact : List.copyOf(facts.values())) {
            Entry entry = present.remove(fact.key);
            Member member = entry == null ? null : seen(entry);
            if (member != null) {
                aged.add(member);
            }
            String value = entry == null ? null : entry.value();
            boolean wrong = fact.value == null ? value != null : !fact.value.equals(value);
            if (wrong && begun && !fact.underWay && (!first || fact.revision <= revision)) {
                write(fact);
            } else if (entry != null && fact.persistent > 0 && fact.version == 0) {
                fact.held = true;
                fact.revision = entry.revision();
            }
        }
        Set<String> strangers = new HashSet<>(present.keySet());
        for (String key : strangers) {
            Fact fact = new Fact(key);
            facts.put(key, fact);
            if (begun) {
                write(fact);
            }
        }
        return aged;
    }

    /**
     * Handles a watched write of one of this node's keys; returns the member whose revision
     * changed.
     */
    public synchronized @Nullable Member seen(Entry entry) {
        watched = Math.max(watched, entry.revision());
        Fact fact = facts.get(entry.key());
        if (fact == null || !entry.value().equals(fact.value)) {
            if (replicated && begun) {
                repair(entry);
            }
            return null;
        }
        Member member = fact.member;
        if (member == null) {
            return null;
        }
        // The revision is lower after the registry was restored from a backup.
        if (member.joined() == 0 || entry.created() < member.joined()) {
            member.joined(entry.created());
        }
        if (member.since() == entry.revision()) {
            return null;
        }
        member.since(entry.revision());
        return member;
    }

    /** Undoes a late write of a fenced process of this node, at the next retry. */
    private void repair(Entry entry) {
        Fact fact = facts.get(entry.key());
        if (fact != null) {
            fact.overwritten = entry.revision();
            fact.held &= fact.revision > entry.revision();
        } else if (!(Keys.parse(entry.key()) instanceof Keys.OfStore)) {
            facts.put(entry.key(), new Fact(entry.key()));
        }
    }

    /**
     * Runs an action once the registry has confirmed these subscriptions of a client. Returns
     * false, without running it, if it already has.
     */
    public synchronized boolean await(
            String clientId, Collection<SubscriptionFilter> subscriptions, Runnable action) {
        List<Fact> open = new ArrayList<>(0);
        for (SubscriptionFilter filter : subscriptions) {
            Fact fact = facts.get(key(clientId, filter).text());
            if (fact != null && !fact.held) {
                open.add(fact);
            }
        }
        if (open.isEmpty()) {
            return false;
        }
        Agreement agreement = new Agreement(open.size(), action);
        open.forEach(fact -> fact.awaits(agreement));
        return true;
    }

    /** Why the registry refuses to record a subscription; null if it is recorded or pending. */
    public synchronized @Nullable String refusal(String clientId, SubscriptionFilter filter) {
        Fact fact = facts.get(key(clientId, filter).text());
        return fact == null || fact.held ? null : registry.writeRefusal();
    }

    private Keys key(String clientId, SubscriptionFilter filter) {
        return filter.isShared()
                ? new Keys.OfMember(node, filter.toString(), clientId)
                : new Keys.OfRoute(node, filter.toString());
    }
}
