package io.rotamq.core.memory.paging;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Store;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.IdGenerator;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StoredMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the writes and reads of one shard's paged queues, so that neither holds much memory
 * however many queues there are. Owned by the shard.
 */
public final class Pager {
    private static final int MAXIMUM_READS = 16;

    /** Spilling waits while so many bytes are not yet submitted to the store. */
    private static final int MAXIMUM_BATCH = 1 << 20;

    /** Spreads the salts, so that the tokens of two nodes are far apart. */
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final Context context;
    private final Journal journal;
    private final Store store;
    private final IdGenerator ids;
    private final PageBudget budget;
    private final PageForwarding forwarding = new PageForwarding(this);

    private final Set<PagedQueue<?>> queues = new LinkedHashSet<>();
    private final Deque<PagedQueue<?>> scheduled = new ArrayDeque<>();
    private final Set<PagedQueue<?>> awaitingCommit = new LinkedHashSet<>();
    private final Deque<Read> reads = new ArrayDeque<>();
    private int reading;
    private boolean posted;
    private boolean awaitsJournal;

    /**
     * What a pager needs from its shard.
     *
     * @param mailbox runs a task on the shard; any thread
     * @param identities supplies cluster identities; 0 on a standalone node
     * @param salt differs between the nodes of a cluster
     */
    public record Context(
            int shard,
            Clock clock,
            Meter meter,
            Consumer<Runnable> mailbox,
            LongSupplier identities,
            long salt) {}

    /** A read that waits for its turn, and then calls {@link #readFinished}. */
    interface Read extends Store.Reading {
        /** False if it is no longer wanted. */
        boolean start();
    }

    public Pager(
            Context context, Journal journal, Store store, IdGenerator ids, PageBudget budget) {
        this.context = context;
        this.journal = journal;
        this.store = store;
        this.ids = ids;
        this.budget = budget;
    }

    public PageBudget budget() {
        return budget;
    }

    public PageForwarding forwarding() {
        return forwarding;
    }

    Journal journal() {
        return journal;
    }

    public Clock clock() {
        return context.clock();
    }

    public Meter meter() {
        return context.meter();
    }

    void execute(Runnable task) {
        context.mailbox().accept(task);
    }

    /** Without a quorum, writes only wait. */
    public boolean canWrite() {
        return journal.accepts() || journal.isUnavailable();
    }

    /** The message of a record, which is not stored anywhere else. */
    public Message message(PageRecord record) {
        Content content = record.content();
        long identity =
                record.identity() == 0 ? context.identities().getAsLong() : record.identity();
        return Message.restored(
                content, content.publish(), new Publisher(content.publisher()), identity, clock());
    }

    /** A rank before those of all earlier segments. */
    long newestFirst() {
        return -ids.next();
    }

    SegmentRecord newSegment(SegmentRecord.Owner owner, long rank, long boundary) {
        long id = ids.next();
        long token = (context.salt() * GOLDEN_RATIO + id) << 1 | 1;
        return new SegmentRecord(
                id, owner, rank, boundary, 0, 0, token, SegmentRecord.Extent.EMPTY);
    }

    /** Has a session's segments sent to its owner on another node, and records that. */
    public void forward(
            List<SegmentRecord> segments, SegmentRecord.Type type, Supplier<Batch> batch) {
        for (SegmentRecord segment : segments) {
            SegmentRecord next =
                    segment.withOwner(new SegmentRecord.Owner(type, segment.owner().name(), 0));
            if (segment.extent().messages() == 0) {
                segment.delete(batch.get());
            } else {
                next.put(batch.get());
                forwarding.start(next);
            }
        }
    }

    void add(PagedQueue<?> queue) {
        queues.add(queue);
        queue.schedule();
    }

    void remove(PagedQueue<?> queue) {
        queues.remove(queue);
        awaitingCommit.remove(queue);
    }

    void schedule(PagedQueue<?> queue) {
        scheduled.add(queue);
        if (!posted) {
            posted = true;
            execute(this::serviceQueues);
        }
    }

    private void serviceQueues() {
        posted = false;
        for (int left = scheduled.size(); left > 0; left--) {
            PagedQueue<?> queue = scheduled.remove();
            queue.scheduled = false;
            if (!queue.service()) {
                awaitingCommit.add(queue);
            }
        }
    }

    /**
     * Whether a message may be spilled now; if not, {@link #committed} follows. An uncommitted
     * publish must be able to vanish in a crash, which a page cannot.
     */
    boolean mayWrite(@Nullable StoredMessage stored) {
        if (journal.openBytes() < MAXIMUM_BATCH) {
            return stored == null
                    || stored.isConfirmed()
                    || !stored.notifyOnCommit(context.shard());
        }
        if (!awaitsJournal) {
            awaitsJournal = true;
            journal.afterSubmit(() -> execute(this::submitted));
        }
        return false;
    }

    private void submitted() {
        awaitsJournal = false;
        committed();
    }

    /** Resumes the queues that wait to spill. */
    public void committed() {
        if (!awaitingCommit.isEmpty()) {
            awaitingCommit.forEach(PagedQueue::schedule);
            awaitingCommit.clear();
        }
    }

    void read(Read read) {
        reads.add(read);
        startReads();
    }

    /** Only committed pages can be read. The wait also paces reading by the disk. */
    void readCommitted(QueueSegment segment, long from, long to, int most, Read read) {
        byte[] first = PageRecord.key(segment.id, from);
        byte[] end = PageRecord.key(segment.id, to);
        journal.afterCommit(
                Journal.Action.eitherWay(() -> store.read(Store.Kind.LOG, first, end, most, read)));
    }

    void readFinished() {
        reading--;
        startReads();
    }

    private void startReads() {
        while (reading < MAXIMUM_READS && !reads.isEmpty()) {
            if (reads.remove().start()) {
                reading++;
            }
        }
    }

    /** Call once a second. */
    public void tick() {
        budget.followFreeSpace(store.spareBytes());
        List.copyOf(queues).forEach(PagedQueue::tick);
    }
}
