package io.rotamq.core.memory.paging;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.StoredMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the paged messages of sessions that have left this node to their owners, a page at a time.
 * A page stays on disk until the owner has committed it, and the owner recognises a repeated one by
 * its ordinals. Also remembers what the receiving side needs across sessions. Owned by a shard.
 */
public final class PageForwarding {
    private static final int MAXIMUM_IN_FLIGHT = 16;

    /** The least time for which a session must be missing before its messages are dropped. */
    private static final long GONE_MILLIS = 3_000;

    private static final Comparator<Forwarder> IN_QUEUE_ORDER =
            Comparator.<Forwarder>comparingLong(each -> each.initial.rank())
                    .thenComparingLong(each -> each.initial.id());

    private final Pager pager;
    private final Deque<Forwarder> waiting = new ArrayDeque<>();

    /** The segments of stale copies by client. Their owners await none, so they go one by one. */
    private final Map<String, Queue<Forwarder>> stale = new HashMap<>();

    private @Nullable Transport transport;

    private int active;
    private int inFlight;
    private long lastReceived;

    /** How a batch ended. */
    public enum Outcome {
        ACCEPTED,
        /** To be sent again; the transport has waited a little. */
        RETRY,
        /** The owner has a later session of the client. */
        REFUSED,

        /** The session exists nowhere. */
        GONE
    }

    /** Takes a batch to the current owner of its session. */
    public interface Transport {
        /** Calls {@code outcome} later, on this shard. */
        void send(SessionSnapshot batch, Consumer<Outcome> outcome);
    }

    PageForwarding(Pager pager) {
        this.pager = pager;
    }

    /** Before the shard runs. Without a transport, every session counts as gone. */
    public void connect(Transport next) {
        transport = next;
    }

    public boolean isIdle() {
        return active == 0;
    }

    /** Sends a segment that belongs to no local session. */
    public void start(SegmentRecord segment) {
        active++;
        Forwarder forwarder = new Forwarder(segment);
        if (!forwarder.announced) {
            stale.computeIfAbsent(segment.owner().name(), _ -> new PriorityQueue<>(IN_QUEUE_ORDER))
                    .add(forwarder);
        }
        forwarder.queue = PagedQueue.restore(pager, forwarder, List.of(segment));
    }

    /** A batch has arrived, so other nodes are still sending. */
    public void received() {
        lastReceived = pager.clock().millis();
    }

    public long lastReceived() {
        return lastReceived;
    }

    private void startWaiting() {
        while (inFlight < MAXIMUM_IN_FLIGHT && !waiting.isEmpty()) {
            inFlight++;
            waiting.remove().begin();
        }
    }

    private enum Stage {
        IDLE,
        WAITING,
        READING,
        SENDING,
        /** Until the next tick. */
        BACKING_OFF
    }

    private final class Forwarder implements PagedQueue.Host<Void> {
        private final SegmentRecord initial;
        private final SegmentRecord.Owner owner;
        private @Nullable PagedQueue<Void> queue;
        private Stage stage = Stage.IDLE;
        private long goneSince = Long.MAX_VALUE;

        /** Whether the owner has a segment that awaits these pages, or else has no use for them. */
        private final boolean announced;

        Forwarder(SegmentRecord initial) {
            this.initial = initial;
            this.owner = initial.owner();
            this.announced = owner.type() == SegmentRecord.Type.MIGRATED;
        }

        private @Nullable Queue<Forwarder> line() {
            return owner.type() == SegmentRecord.Type.MIGRATED ? null : stale.get(owner.name());
        }

        private boolean hasTurn() {
            Queue<Forwarder> line = line();
            return line == null || equals(line.peek());
        }

        private void close() {
            active--;
            queue().close(DropReason.SESSION_ENDED);
            Queue<Forwarder> line = line();
            if (line == null) {
                return;
            }
            line.remove(this);
            if (line.isEmpty()) {
                stale.remove(owner.name());
            } else {
                line.element().goneSince = goneSince;
                line.element().queue().schedule();
            }
        }

        private PagedQueue<Void> queue() {
            return Objects.requireNonNull(queue);
        }

        @Override
        public void spill(Void entry, QueueSegment segment) {
            throw new IllegalStateException("a forwarded segment has no tail");
        }

        @Override
        public @Nullable StoredMessage stored(Void entry) {
            return null;
        }

        @Override
        public void refill() {
            if (stage == Stage.READING && !queue().last().reading) {
                end(Stage.BACKING_OFF); // nothing could be read
            } else if (stage == Stage.IDLE && hasTurn()) {
                stage = Stage.WAITING;
                waiting.add(this);
                startWaiting();
            }
        }

        void begin() {
            if (queue().last().isEmpty()) {
                // Separate from the last page, so that repeating it is harmless.
                read(queue().last(), List.of());
            } else {
                stage = Stage.READING;
                queue().request(queue().last());
            }
        }

        @Override
        public long wanted(QueueSegment segment) {
            return pager.budget().pageBytes();
        }

        @Override
        public void read(QueueSegment segment, List<PageRecord> page) {
            stage = Stage.SENDING;
            Transport to = transport;
            if (to == null) {
                pager.execute(() -> answered(page, Outcome.GONE));
                return;
            }
            SessionSnapshot batch = batch(segment, page);
            // After a crash, no page may be repeated for a segment that the owner has closed.
            pager.journal().afterCommit(() -> to.send(batch, outcome -> answered(page, outcome)));
        }

        private SessionSnapshot batch(QueueSegment segment, List<PageRecord> page) {
            List<MessageRecord> messages = new ArrayList<>();
            List<DeliveryRecord> deliveries = new ArrayList<>();
            for (PageRecord record : page) {
                long number = messages.size() + 1L;
                messages.add(new MessageRecord(number, record.content(), record.identity()));
                deliveries.add(
                        new DeliveryRecord(
                                SessionSnapshot.SESSION,
                                number,
                                number,
                                Objects.requireNonNull(record.options()),
                                "",
                                DeliveryRecord.Stage.QUEUED,
                                0));
            }

            return new SessionSnapshot(
                    new SessionRecord(
                            SessionSnapshot.SESSION,
                            owner.name(),
                            0,
                            0,
                            null,
                            announced ? MigrationState.TRANSFERRED : MigrationState.LOCAL),
                    List.of(),
                    List.of(),
                    messages,
                    deliveries,
                    SessionSnapshot.History.NONE,
                    new PageTransfer(
                            announced
                                    ? PageTransfer.Type.BATCH
                                    : PageTransfer.Type.UNANNOUNCED_BATCH,
                            0,
                            List.of(segment.cursor())));
        }

        private void answered(List<PageRecord> page, Outcome outcome) {
            long now = pager.clock().millis();

            goneSince = outcome == Outcome.GONE ? Math.min(goneSince, now) : Long.MAX_VALUE;
            boolean gone = outcome == Outcome.GONE && now - goneSince >= GONE_MILLIS;

            if (gone
                    || outcome == Outcome.REFUSED
                    || (outcome == Outcome.ACCEPTED && page.isEmpty())) {
                close();
            } else if (outcome == Outcome.ACCEPTED) {
                queue().remove(queue().last(), page);
            }
            queue().schedule();
            end(outcome == Outcome.GONE ? Stage.BACKING_OFF : Stage.IDLE);
        }

        private void end(Stage next) {
            stage = next;
            inFlight--;
            startWaiting();
        }

        @Override
        public void dropped(DropReason reason, long messages) {
            pager.meter()
                    .drop(
                            reason,
                            messages,
                            LogSubject.of("client", owner.name()),
                            "its session moved to another node");
        }

        @Override
        public boolean tick() {

            if (stage == Stage.BACKING_OFF) {
                stage = Stage.IDLE;
            }
            return stage == Stage.IDLE;
        }
    }
}
