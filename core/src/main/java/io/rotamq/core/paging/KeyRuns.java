package io.rotamq.core.paging;

import io.rotamq.core.durable.RunRecord;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Orders the runs of a group's backlog. An ordering key whose messages would fill the resident
 * window gets a run of its own, so that other keys pass it. A key's messages are in this order:
 * resident, in its own run, in the shared runs from the newest to the oldest, in the last run.
 * Owned by the group's owner shard. Internal.
 */
public final class KeyRuns {
    /** The source of the run that holds messages handed over by other nodes. */
    private static final long HANDED_OVER = 1;

    private final PagedQueue<?> queue;
    private final Map<Object, PageRun> byKey = new LinkedHashMap<>();

    /** In the order of reading. A recovered run of one key is here until its key is known. */
    private final Deque<PageRun> shared = new ArrayDeque<>();

    private @Nullable PageRun handedOver;

    /** Identifies how keys are derived; 0 if there are none. */
    private long rule;

    public KeyRuns(PagedQueue<?> queue, long rule) {
        this.queue = queue;
        this.rule = rule;
        for (PageRun run : queue.runs().subList(0, queue.runs().size() - 1)) {
            shared.add(run);
            if (run.source == HANDED_OVER) {
                handedOver = run;
            } else if (run.source != rule && run.source != 0) {
                queue.source(run, 0, 0);
            }
        }
    }

    /** Whether messages have different ordering keys. */
    public boolean hasKeys() {
        return rule != 0;
    }

    /** Under another rule, the runs of single keys are read before anything else on disk. */
    public void follow(long next) {
        if (next != rule) {
            dissolve();
            rule = next;
        }
    }

    private void dissolve() {
        byKey.values().forEach(shared::addFirst);
        byKey.clear();
        for (PageRun run : shared) {
            run.key = null;
            if (run.source != HANDED_OVER && run.source != 0) {
                queue.source(run, 0, 0);
            }
        }
    }

    /** The run of mixed keys that is to be read next. */
    public PageRun next() {
        for (PageRun run : shared) {
            if (!run.isEmpty()) {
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

    /** Tells the key of a run's first message, which identifies a recovered run of one key. */
    public void firstKey(PageRun run, Object key) {
        if (hasKeys() && run.source == rule && run.key == null && !byKey.containsKey(key)) {
            shared.remove(run);
            assign(run, key);
        }
    }

    /** Begins a key's own run. */
    public PageRun create(Object key) {
        PageRun run = queue.addRun(queue.pager.newestFirst(), rule, 0);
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

    /** Deletes the run if it is empty and nothing more is appended to it. */
    public void removeIfDrained(PageRun run) {
        if (!run.isEmpty() || run.removed || run.equals(handedOver) || run.equals(queue.last())) {
            return;
        }
        if (run.key == null) {
            shared.remove(run);
        } else {
            byKey.remove(run.key);
        }
        queue.removeRun(run);
    }
}
