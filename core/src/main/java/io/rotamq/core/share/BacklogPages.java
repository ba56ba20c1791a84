package io.rotamq.core.share;

import io.rotamq.core.durable.MessageRef;
import io.rotamq.core.durable.PageRecord;
import io.rotamq.core.durable.RunRecord;
import io.rotamq.core.durable.StoredMessage;
import io.rotamq.core.index.IndexedHeap;
import io.rotamq.core.paging.KeyRuns;
import io.rotamq.core.paging.PageBudget;
import io.rotamq.core.paging.PageRun;
import io.rotamq.core.paging.PagedPublishers;
import io.rotamq.core.paging.PagedQueue;
import io.rotamq.core.paging.Pager;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Roster;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pages a group's {@link Backlog}, which then holds only a window of the oldest messages. If hot
 * keys or slow members fill that window, reading continues and moves their messages to {@linkplain
 * KeyRuns runs of their own}. Owned by the group's owner shard.
 */
final class BacklogPages implements PagedQueue.Host<BacklogEntry> {
    /** A full window with no more queues than this is filled by hot keys. */
    private static final int FEW_KEYS = 16;

    /** In a full window, a key keeps one part in this many. */
    private static final int KEY_SHARE = 1_024;

    private final GroupOwner owner;
    private final Group group;
    private final Backlog backlog;
    private final MessageStore store;
    private final Pager pager;
    private final PageBudget budget;
    private final PagedQueue<BacklogEntry> paged;
    private final KeyRuns runs;
    private final PagedPublishers publishers;
    private GroupPolicy policy;
    private long tailCost;

    /** Whether the tail has had a message whose store id does not say that it belongs there. */
    private boolean hadUnordered;

    /** The roster by which the runs of members were last checked. */
    private @Nullable Roster roster;

    /** Continues with stored runs, or begins to page if there are none. */
    BacklogPages(GroupOwner owner, Group group, MessageStore store, List<RunRecord> stored) {
        this.owner = owner;
        this.group = group;
        this.backlog = group.backlog;
        this.store = store;
        this.pager = store.pager();
        this.budget = pager.budget();
        this.publishers = new PagedPublishers(budget.memoryLimit());
        this.policy = backlog.policy();
        this.paged =
                stored.isEmpty()
                        ? PagedQueue.begin(
                                pager,
                                this,
                                new RunRecord.Owner(RunRecord.Type.GROUP, group.toString(), 0),
                                store.ids().next())
                        : PagedQueue.restore(pager, this, stored);
        publishers.follow(policy.settings().choice().strategy());
        this.runs = new KeyRuns(paged, keyRule(policy));
        updateLimit(0);
    }

    /** Whether the group may begin to page. A limit per key could not be counted across pages. */
    static boolean canPage(Group group, @Nullable MessageStore store) {
        boolean limitsKeys =
                group.ordersByKey()
                        && group.settings().backlog().fixed().contains(BacklogLimit.KEY_MESSAGES);
        return store != null && !limitsKeys && store.pager().canPage(true);
    }

    /** Whether so many times what it holds in memory would be too much to stay there. */
    static boolean exceedsMemory(Group group, PageBudget budget, int factor) {
        BacklogPages pages = group.backlog.pages;
        long size = (long) group.backlog.size() + (pages == null ? 0 : pages.paged.tail().size());
        return factor * size >= budget.residentMessages()
                || budget.exceedsMemory(factor * group.quota.held(), group.isConsuming());
    }

    private static long keyRule(GroupPolicy policy) {
        GroupSettings.Choice choice = policy.settings().choice();
        boolean oneQueue =
                choice.strategy() == StrategyName.FAILOVER
                        || choice.strategy() == StrategyName.EXCLUSIVE;
        if (oneQueue || !policy.strategy().hasAffinity() || policy.keyOwner() != null) {
            return 0;
        }
        return 1L << Integer.SIZE
                | Integer.toUnsignedLong((choice.strategy().name() + choice.key()).hashCode());
    }

    /** Whether a stored entry follows the pages. This must also hold for a recovered one. */
    static boolean isBehind(BacklogEntry entry, long boundary) {
        MessageRef ref = entry.ref();
        return ref != null && !ref.stored().wasPaged() && ref.stored().id() > boundary;
    }

    /** Appends a new message to the tail; false if it belongs in the window. */
    boolean add(BacklogEntry entry) {
        if (backlog.policy().usesQos0Queue(entry.message())) {
            return false;
        }
        boolean behind = isBehind(entry, paged.boundary());
        hadUnordered |= entry.ref() == null || (!behind && awaitsHandOver());
        if (!hadUnordered && !behind) {
            return false;
        }
        paged.tail().add(entry);
        tailCost += BacklogEntry.cost(entry.message());
        updateLimit(entry.message().size());
        return true;
    }

    private void updateLimit(long added) {
        group.quota.diskLimit =
                paged.byteLimit(group.pendingBytes() - added, group.roster().hasOnlineMember());
    }

    /** The messages behind the window. */
    long size() {
        return paged.messages() + paged.tail().size();
    }

    boolean hasOlder(long arrival) {
        return paged.hasOlder(arrival)
                || paged.tail().stream().anyMatch(entry -> entry.message().arrival() < arrival);
    }

    /** The window has changed. */
    void schedule() {
        paged.schedule();
    }

    /** A message has left that queue. */
    void dequeued(BacklogQueue queue) {
        PageRun run = runs.find(queue.key());
        if (run != null) {
            request(run);
        }
    }

    @Override
    public void spill(BacklogEntry entry, PageRun run) {
        tailCost -= BacklogEntry.cost(entry.message());
        write(entry, run);
    }

    private void write(BacklogEntry entry, PageRun run) {
        paged.append(run, entry.message(), null);
        notePublisher(entry);
        MessageRef ref = entry.ref();
        if (ref != null) {
            store.dropPaged(ref);
        }
        owner.accounting().dequeued(group, entry);
    }

    /** Lets paged messages continue where those of this entry's connection stand. */
    void notePublisher(BacklogEntry entry) {
        publishers.add(entry.message());
    }

    @Override
    public @Nullable StoredMessage stored(BacklogEntry entry) {
        MessageRef ref = entry.ref();
        return ref == null ? null : ref.stored();
    }

    @Override
    public long minimumQuota(boolean online) {
        GroupSettings.BacklogLimits limits = group.settings().backlog();
        return limits.overflow() == GroupSettings.Overflow.REJECT_NEW
                ? budget.minimumQuota(limits.maximumBytes())
                : budget.minimumQuota(limits.maximumBytes(), group.quota.held(), online);
    }

    /** Other members get past a slow one's messages only if those can be moved to disk. */
    @Override
    public boolean needsOverdraft() {
        return true;
    }

    @Override
    public void resized(long messages, long bytes) {
        group.pending.addPaged(messages, bytes);
        group.quota.addPaged(messages, bytes);
    }

    @Override
    public void dropped(DropReason reason, long messages) {
        group.drops().drop(reason, messages, pager.meter());
    }

    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    private void followPolicy() {
        Roster members = group.roster();
        if (policy != owner.currentBacklog(group).policy() || roster != members) {
            policy = backlog.policy();
            roster = members;
            publishers.follow(policy.settings().choice().strategy());
            runs.follow(keyRule(policy), policy.strategy().owners(members));
        }
    }

    @Override
    public void refill() {
        followPolicy();
        if (paged.messages() == 0
                && !awaitsHandOver()
                && (!paged.canSpill() || !exceedsMemory(group, budget, 2))) {
            paged.close();
            IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
            detach().forEach(entry -> admit(entry, ready));
            owner.dispatchLoaded(group, ready);
        } else {
            List.copyOf(runs.ofOwners()).forEach(this::request);
            request(runs.next(backlog.awaitsHandOver));
        }
    }

    private Deque<BacklogEntry> detach() {
        backlog.pages = null;
        group.quota.diskLimit = 0;
        return paged.tail();
    }

    /** Drops everything behind the window. */
    void discard(DropReason reason) {
        paged.close(reason);
        detach().forEach(entry -> owner.accounting().discard(group, entry, reason));
    }

    @Override
    public long wanted(PageRun run) {
        Object key = run.key();
        boolean manyKeys = key == null || key instanceof KeyRuns.Owner;
        if (manyKeys && backlog.retrying() > 0 && holdsTooMuch()) {
            // Delayed messages leave the window, and would draw the whole backlog into memory.
            return 0;
        }
        if (key == null) {
            boolean refills = hasRoom(2) && runs.ofOwners().stream().allMatch(PageRun::isEmpty);
            return refills || (canPass() && (hasFewKeys() || hasIdleMemberWithoutRun()))
                    ? budget.pageBytes()
                    : 0;
        }
        if (key instanceof KeyRuns.Owner(Candidate member)) {
            long share = Math.max(1, window(run) / (4L * runs.ofOwners().size()));
            return hasRoom(2) || (canPass() && (hasFewKeys() || isIdle(member)))
                    ? Math.min(budget.pageBytes(), share * run.averageSize())
                    : 0;
        }
        long share = Math.max(1, window(run) / (4L * runs.ofKeys().size()));
        return backlog.size(key) <= share / 2
                ? Math.min(budget.pageBytes(), share * run.averageSize())
                : 0;
    }

    /** How many messages like those of the run fit the window. */
    private long window(PageRun run) {
        return Math.min(budget.residentMessages(), budget.residentBytes() / run.averageSize());
    }

    /** Whether the window is less than one part in so many full. */
    private boolean hasRoom(double parts) {
        long bytes = (long) (parts * (group.quota.held() - tailCost));
        // QoS 0 that waits in queues of its own must not keep the rest on disk.
        int size = backlog.size() - (group.ordersByKey() ? 0 : group.pending.messages(0));
        return size <= 0
                || (parts * size < budget.residentMessages()
                        && !budget.exceedsMemory(bytes, group.isConsuming()));
    }

    /**
     * Whether reading may continue although the window is full. Only messages for idle members are
     * then loaded; they can pile up if they are too large for their owner.
     */
    private boolean canPass() {
        if (!runs.hasKeys() || !group.isConsuming() || group.isPaused() || !paged.canSpill()) {
            return false;
        }
        return hasFewKeys() || hasRoom(0.5) || (runs.hasOwners() && !holdsTooMuch());
    }

    private boolean holdsTooMuch() {
        return budget.isMemoryShort() && group.quota.held() - tailCost > 2 * budget.residentBytes();
    }

    private boolean hasFewKeys() {
        return backlog.queues() <= FEW_KEYS;
    }

    /** Whether nothing in the window is ready for it. */
    private static boolean isIdle(@Nullable Candidate member) {
        return member != null && Member.of(member).waitingQueues() == 0;
    }

    /** Such a member's next message can only be in a shared run. */
    private boolean hasIdleMemberWithoutRun() {
        Roster members = group.roster();
        for (int i = 0; i < members.rotationSize(); i++) {
            Candidate member = members.inRotation(i);
            if (isIdle(member) && (member.grant().qos() > 0 || !policy.ordersByKey())) {
                PageRun own = runs.ofOwner(new KeyRuns.Owner(member));
                if (own == null || own.isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void read(PageRun run, List<PageRecord> page) {
        followPolicy();
        runs.firstKey(run, policy.queueKey(pager.message(page.getFirst())));
        if (run.key() == null && !run.equals(runs.next(backlog.awaitsHandOver))) {
            return;
        }
        boolean full = !hasRoom(2);
        long now = pager.clock().millis();
        IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
        Set<PageRun> written = new LinkedHashSet<>();
        for (PageRecord record : page) {
            Message message = pager.message(record);
            if (message.isExpired(now)) {
                group.drops()
                        .dropMessage(
                                DropReason.EXPIRED, pager.meter(), message, null, message.topic());
                continue;
            }
            PageRun own = nextRun(run, message, full);
            if (own == null) {
                admit(load(publishers.restore(message)), ready);
            } else {
                paged.append(own, message, null);
                written.add(own);
            }
        }
        paged.remove(run, page);
        written.forEach(paged::saveChanges);
        runs.removeIfDrained(run);
        owner.dispatchLoaded(group, ready);

        written.add(run);
        written.stream().filter(each -> each.key() != null).forEach(this::request);
    }

    /**
     * The run that a message which was read moves to; null if it is loaded. A full window takes
     * nothing for a member that has work there, nor for a key that has its share.
     */
    private @Nullable PageRun nextRun(PageRun from, Message message, boolean full) {
        boolean shared = from.key() == null;
        if (!runs.hasKeys() || !(shared || from.key() instanceof KeyRuns.Owner)) {
            return null;
        }
        Object key = policy.queueKey(message);
        KeyRuns.Owner keyOwner =
                shared && (full || !runs.ofOwners().isEmpty()) ? runs.ownerOf(message) : null;
        PageRun ofOwner = runs.ofOwner(keyOwner);
        PageRun existing = ofOwner == null ? runs.find(key) : ofOwner;
        if (existing != null || !full) {
            return existing;
        }
        if (keyOwner != null && !hasFewKeys() && !isIdle(keyOwner.member())) {
            return runs.createFor(keyOwner);
        }
        long share = Math.max(1, window(from) / KEY_SHARE);
        return backlog.size(key) >= share ? runs.create(key) : null;
    }

    private void request(PageRun run) {
        if (!run.isEmpty() && wanted(run) > 0) {
            paged.request(run);
        }
    }

    private BacklogEntry load(Message message) {
        group.addPending(message);
        owner.accounting().charge(message);
        return BacklogEntry.fresh(
                message, message.qos() == 0 ? null : store.storeLoaded(message, group));
    }

    private void admit(BacklogEntry entry, IndexedHeap<BacklogQueue> ready) {
        BacklogQueue queue = backlog.queueOf(entry.message());
        boolean first = queue.isEmpty();
        backlog.add(queue, entry);
        if (first) {
            backlog.park(queue, ready);
        }
    }

    @Override
    public boolean tick() {

        updateLimit(0);
        List.copyOf(runs.ofKeys()).forEach(this::request);
        return true;
    }

    /** Whether handed-over messages are being paged, so that later ones must follow them. */
    boolean isTakingOver() {
        return runs.handedOver() != null;
    }

    /** Whether more will be handed over, so that messages published here stay on disk. */
    private boolean awaitsHandOver() {
        return backlog.awaitsHandOver && isTakingOver();
    }

    /**
     * Pages a returned message behind those that are being handed over, if it was published here
     * and the previous owner did not accept it; otherwise false.
     */
    boolean deferRefused(BacklogEntry entry) {
        boolean defers = awaitsHandOver() && wasRefused(entry);
        if (defers) {
            writeAll(List.of(entry), runs.afterHandedOver());
        }
        return defers;
    }

    private boolean wasRefused(BacklogEntry entry) {
        return entry.message().arrival() >= 0
                && entry.keyLock() == null
                && entry.offer() == null
                && isCommitted(entry);
    }

    /** Pages a message that another node hands over, ahead of all that were published here. */
    void takeOver(BacklogEntry entry) {
        followPolicy();
        PageRun run = runs.handedOver();
        if (run == null) {
            List<BacklogEntry> local = backlog.removeFresh(each -> each.message().arrival() >= 0);
            List<BacklogEntry> committed = local.stream().takeWhile(this::isCommitted).toList();
            if (!committed.isEmpty()) {
                writeAll(committed, runs.createFirst());
            }
            for (BacklogEntry each : local.subList(committed.size(), local.size()).reversed()) {
                paged.tail().addFirst(each);
                tailCost += BacklogEntry.cost(each.message());
            }
            run = runs.createHandedOver();
            if (backlog.awaitsHandOver) {
                backlog.removeReturned(this::wasRefused).forEach(this::deferRefused);
            }
        }
        writeAll(List.of(entry), run);
        updateLimit(entry.message().size());
    }

    private boolean isCommitted(BacklogEntry entry) {
        StoredMessage stored = stored(entry);
        return stored == null || stored.isConfirmed() || stored.wasPaged();
    }

    private void writeAll(List<BacklogEntry> entries, PageRun run) {
        entries.forEach(entry -> write(entry, run));
        paged.saveChanges(run);
    }

    /** Adds recovered runs, and the entries that follow them, ahead of everything on disk. */
    void addOlder(List<RunRecord> stored, List<BacklogEntry> tail) {
        writeAll(tail, runs.addOlder(stored));
        paged.grantAll();
        updateLimit(0);
    }
}
