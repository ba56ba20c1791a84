package io.rotamq.core.paging;

import io.rotamq.core.durable.RunRecord;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Rendezvous;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Orders the runs of a group's backlog. An ordering key or a member whose messages would fill the
 * resident window gets a run of its own, so that the others pass it. A key's messages are in this
 * order: resident, in its own run, in its owner's run, in the shared runs from the newest to the
 * oldest, in the last run. The runs' ranks store that order.
 *
 * <p>When keys change owners, and after a restart, the owners' runs become shared ones, whose
 * messages are distributed again as they are read. Owned by the group's owner shard. Internal.
 */
public final class KeyRuns {
    /** The source of the run that holds messages handed over by other nodes. */
    private static final long HANDED_OVER = 1;

    /** Before all other ranks, including those of runs that are created later. */
    private static final long KEY_RANK = Long.MIN_VALUE;

    private final PagedQueue<?> queue;
    private final Map<Object, PageRun> byKey = new LinkedHashMap<>();
    private final Map<Owner, PageRun> byOwner = new LinkedHashMap<>();

    /** In the order of reading. A recovered run of one key is here until its key is known. */
    private final List<PageRun> shared = new ArrayList<>();

    private @Nullable PageRun handedOver;

    /** Follows that run, with local messages that the previous owner did not accept. */
    private @Nullable PageRun refused;

    /** Identifies how keys are derived; 0 if there are none. */
    private long rule;

    /** Selects the messages of the owners' runs; null if no hash assigns keys to members. */
    private Rendezvous.@Nullable Owners owners;

    /**
     * The {@linkplain PageRun#key key} of a run with all keys of one member.
     *
     * @param member null for the keys that no member accepts
     */
    public record Owner(@Nullable Candidate member) {}

    public KeyRuns(PagedQueue<?> queue, long rule) {
        this.queue = queue;
        this.rule = rule;
        for (PageRun run : queue.runs().subList(0, queue.runs().size() - 1)) {
            shared.add(run);
            if (run.source == HANDED_OVER) {
                handedOver = run;
            } else if (run.source != rule && run.source != 0) {
                share(run);
            }
        }
    }

    /** Whether messages have different ordering keys. */
    public boolean hasKeys() {
        return rule != 0;
    }

    /** Runs that were selected in another way are read before anything else on disk. */
    public void follow(long nextRule, Rendezvous.@Nullable Owners next) {
        if (nextRule != rule) {
            dissolve();
            rule = nextRule;
        } else if (owners == null || next == null || !owners.hasSameMembers(next)) {
            dissolveOwners();
        }
        owners = next;
    }

    private void dissolveOwners() {
        for (PageRun run : byOwner.values()) {
            run.key = null;
            shared.addFirst(run);
        }
        byOwner.clear();
    }

    private void dissolve() {
        dissolveOwners();
        byKey.values().forEach(shared::addFirst);
        byKey.clear();
        for (PageRun run : shared) {
            run.key = null;
            if (run.source != HANDED_OVER && run.source != 0) {
                share(run);
            }
        }
    }

    /** Stores a key's run as the newest shared one. */
    private void share(PageRun run) {
        run.rank = queue.pager.newestFirst();
        queue.source(run, 0, 0);
    }

    /**
     * The run of mixed keys that is to be read next.
     *
     * @param awaitsHandOver whether more may be handed over, which later runs must not overtake
     */
    public PageRun next(boolean awaitsHandOver) {
        for (PageRun run : shared) {
            if (!run.isEmpty() || (awaitsHandOver && run.equals(handedOver))) {
                return run;
            }
        }
        return queue.last();
    }

    /** The runs of single keys; must not be changed. */
    public Collection<PageRun> ofKeys() {
        return byKey.values();
    }

    public @Nullable PageRun find(Object key) {
        return byKey.get(key);
    }

    /** The runs of owners; must not be changed. */
    public Collection<PageRun> ofOwners() {
        return byOwner.values();
    }

    public boolean hasOwners() {
        return owners != null;
    }

    /** Null unless it {@link #hasOwners}. */
    public @Nullable Owner ownerOf(Message message) {
        return owners == null ? null : new Owner(owners.of(message));
    }

    public @Nullable PageRun ofOwner(@Nullable Owner owner) {
        return byOwner.get(owner);
    }

    /** Begins an owner's run. */
    public PageRun createFor(Owner owner) {
        PageRun run = queue.addRun(queue.pager.newestFirst(), 0, 0);
        run.key = owner;
        byOwner.put(owner, run);
        return run;
    }

    /** Tells the key of a run's first message, which identifies a recovered run of one key. */
    public void firstKey(PageRun run, Object key) {
        if (hasKeys() && run.source == rule && run.key == null && !byKey.containsKey(key)) {
            shared.remove(run);
            assign(run, key);
        }
    }

    /** Begins a key's own run. */
    public PageRun create(Object key) {
        PageRun run = queue.addRun(KEY_RANK, rule, 0);
        assign(run, key);
        return run;
    }

    private void assign(PageRun run, Object key) {
        run.key = key;
        byKey.put(key, run);
    }

    /** Begins a run that is read before all others. */
    public PageRun createFirst() {
        dissolve();
        shared.addFirst(queue.addRun(queue.pager.newestFirst(), 0, 0));
        return shared.getFirst();
    }

    /**
     * Adds stored runs that are older than everything here; returns a new run that follows them.
     */
    public PageRun addOlder(List<RunRecord> records) {
        PageRun last = createFirst();
        for (RunRecord each :
                records.stream()
                        .sorted(Comparator.comparingLong(RunRecord::rank).reversed())
                        .toList()) {
            shared.addFirst(
                    queue.addRun(
                            new RunRecord(
                                    each.id(),
                                    each.owner(),
                                    queue.pager.newestFirst(),
                                    0,
                                    0,
                                    0,
                                    each.token(),
                                    each.extent())));
        }
        return last;
    }

    /** Null until {@link #createHandedOver}. */
    public @Nullable PageRun handedOver() {
        return handedOver;
    }

    /** Begins the run for handed-over messages, which stays even when it is empty. */
    public PageRun createHandedOver() {
        PageRun run = createFirst();
        queue.source(run, HANDED_OVER, 0);
        handedOver = run;
        return run;
    }

    /** The run that directly follows the handed-over messages; created if necessary. */
    public PageRun afterHandedOver() {
        if (refused == null || refused.removed) {
            PageRun before = Objects.requireNonNull(handedOver);
            // Of two runs with the same rank, the older is restored first.
            refused = queue.addRun(before.rank, 0, 0);
            shared.add(shared.indexOf(before) + 1, refused);
        }
        return refused;
    }

    /** Deletes the run if it is empty and nothing more is appended to it. */
    public void removeIfDrained(PageRun run) {
        if (!run.isEmpty() || run.removed || run.equals(handedOver) || run.equals(queue.last())) {
            return;
        }
        if (run.key == null) {
            shared.remove(run);
        } else if (run.key instanceof Owner owner) {
            byOwner.remove(owner);
        } else {
            byKey.remove(run.key);
        }
        queue.removeRun(run);
    }
}
