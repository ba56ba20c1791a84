package io.rotamq.core.cluster.membership;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.WorkerRecord;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.session.flow.Window;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The local proxy of a worker on another node: whether it is online, and how much credit it has.
 * The credit is an estimate that every answer corrects. All shards claim from the window. Answers
 * and registry changes are applied under the monitor, and nothing blocks while it is held.
 *
 * <p>Each {@link Frame.Directed} carries the window's epoch, which increases when the worker turns
 * out to be full or offline. An ordered group then dispatches nothing until every message of the
 * old epoch is answered ({@link Group#pauseDispatch}).
 */
public final class RemoteSession implements Recipient {
    /** After this many checks without credit, the worker is sent a message anyway. */
    private static final int PROBES = 5;

    /** What the caller must do after a change of the window. */
    public enum Effect {
        NOTHING,
        /** The worker has credit again: dispatch to it. */
        CREDIT,
        /** Every message of an old epoch is answered: resume the group. */
        DRAINED
    }

    /** The client identifier of a proxy for remote key queues. No real client has it. */
    public static final String KEY_QUEUES = "";

    /** The limit on unanswered messages for key queues on another node. */
    public static final int KEY_QUEUE_WINDOW = 1_000;

    private static final WorkerRecord KEY_QUEUE_RECORD =
            new WorkerRecord(2, true, false, false, KEY_QUEUE_WINDOW, Long.MAX_VALUE, List.of());

    private final Peer peer;
    private final String clientId;
    private final long joined;
    private final long generation;
    private final boolean durable;
    private final Window window = new Window();
    private volatile WorkerRecord record;

    /** Whether its node reported it offline, which overrides the registry record. */
    private volatile boolean reportedOffline;

    /** Whether sending is paused, because its node does not answer or cannot accept messages. */
    private volatile boolean paused;

    /** Whether it has left the group. */
    private volatile boolean left;

    private boolean open;

    /** Credit granted to the window in this epoch, and how much of it was claimed and answered. */
    private long granted;

    private long answered;

    /** The latest reported credit, and the sequence number of that report. */
    private int reportedCredit;

    private long reportSequence;

    /** Consecutive checks that found no credit and nothing in flight. */
    private int probes;

    /** Unanswered claims by earlier epoch, for ordered groups that wait for them. */
    private final Map<Long, Long> fences = new HashMap<>(0);

    private @Nullable Worker worker;
    private ToLongFunction<Message> seniority = _ -> Frame.KeyQueueMessage.NEW;

    RemoteSession(Peer peer, String clientId, long joined, WorkerRecord record) {
        this.peer = peer;
        this.clientId = clientId;
        this.joined = joined;
        this.generation = isKeyQueues() ? 0 : Math.max(joined, peer.registered);
        this.record = record;
        this.durable = record.durable();
    }

    /**
     * A proxy for the key queues of a group that another node owns. They accept messages and grant
     * credit as a worker does.
     *
     * @param seniority of a message that was never dispatched; called on the group's owner shard
     */
    public static RemoteSession ofKeyQueues(
            Peer owner, Group group, ToLongFunction<Message> seniority) {
        RemoteSession queues = new RemoteSession(owner, KEY_QUEUES, 0, KEY_QUEUE_RECORD);
        queues.seniority = seniority;
        queues.worker(new Worker(group, queues, Grant.of(2, false, false, 0, 0)));
        queues.syncWindow();
        return queues;
    }

    public boolean isKeyQueues() {
        return clientId.isEmpty();
    }

    /**
     * The message's {@linkplain Frame.KeyQueueMessage#seniority priority} in the owner's key queue.
     *
     * @param lock the key lock of its unfinished delivery, if it had one
     */
    public long seniority(Message message, @Nullable KeyLock lock) {
        return lock != null ? Frame.KeyQueueMessage.RETURNED : seniority.applyAsLong(message);
    }

    /** Sets the worker, before other threads can see this session. */
    void worker(Worker value) {
        worker = value;
    }

    public Worker worker() {
        Worker value = worker;
        if (value == null) {
            throw new IllegalStateException("not a member yet");
        }
        return value;
    }

    public Peer peer() {
        return peer;
    }

    /** The revision at which it became a worker. */
    long joined() {
        return joined;
    }

    /**
     * Tells its node that window epochs have restarted. {@link #joined} cannot: the record of a
     * persistent worker outlives the registration of its node, and this object does not.
     */
    public long generation() {
        return generation;
    }

    WorkerRecord record() {
        return record;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public int shard() {
        return -1;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public String node() {
        return peer.name();
    }

    @Override
    public Window window() {
        return window;
    }

    @Override
    public boolean isOnline() {
        return record.online() && peer.isReachable() && !reportedOffline && !left;
    }

    @Override
    public @Nullable ConnectionDetails connectionDetails() {
        WorkerRecord now = record;
        return isOnline()
                ? new ConnectionDetails(peer.name(), now.window(), now.maximumPacketSize())
                : null;
    }

    /** Whether its node would queue messages for it while it is offline. */
    @Override
    public boolean isPersistent() {
        return record.persistent() && peer.isReachable() && !reportedOffline && !paused;
    }

    @Override
    public synchronized boolean awaitsAnswers() {
        return !fences.isEmpty() || (open && granted - window.free() - answered > 0);
    }

    @Override
    public boolean isDurable() {
        return durable;
    }

    @Override
    public boolean fits(Message message, Grant grant) {
        return record.fits(message.publish(), grant.qosOf(message));
    }

    /** Applies a changed registry record. The caller must refresh the group. */
    synchronized void update(WorkerRecord next) {
        record = next;
        reportedOffline = false;
        syncWindow();
    }

    /** Opens or closes the window to match {@link #isOnline}. The caller must refresh the group. */
    synchronized void syncWindow() {
        boolean online = isOnline();
        if (online && !open) {
            open(record.window());
        } else if (!online && open) {
            close();
        }
    }

    /** Marks it as having left the group. Messages in flight may still be returned. */
    public synchronized void leave() {
        left = true;
        if (open) {
            close();
        }
    }

    private void open(int credit) {
        open = true;
        paused = false;
        startEpoch(credit);
    }

    private void startEpoch(int credit) {
        assert open && !left : "only a current member has an open window";
        granted = credit;
        answered = 0;
        reportedCredit = credit;
        window.open(credit);
    }

    private void close() {
        fence();
        open = false;
        window.close();
    }

    /**
     * Pauses an ordered group until this epoch's messages are answered, so that none is overtaken.
     */
    private void fence() {
        long inFlight = granted - window.suspend() - answered;
        assert inFlight >= 0 : "more credit is free or answered than was granted";
        assert !fences.containsKey(window.epoch()) : "an epoch is fenced once";
        if (inFlight > 0 && worker().group().ordersAcrossWorkers()) {
            fences.put(window.epoch(), inFlight);
            worker().group().pauseDispatch();
        }
    }

    /**
     * Handles the acceptance of a message that holds a credit.
     *
     * @param sequence the answer's sequence number. Shards process answers independently, so a
     *     later report may already have been applied.
     */
    public synchronized Effect accepted(long epoch, int free, long sequence) {
        if (!isCurrent(epoch)) {
            return countFenced(epoch);
        }
        answered++;
        assert answered <= granted : "every accepted message had claimed a credit";
        recordReport(free, sequence);
        return adjustWindow();
    }

    private void recordReport(int free, long sequence) {
        if (sequence > reportSequence) {
            reportSequence = sequence;
            reportedCredit = free;
        }
    }

    /** Applies a credit update from its node. */
    synchronized Effect updateCredit(int free, long sequence) {
        reportedOffline = false;
        paused = false;
        recordReport(free, sequence);
        if (open) {
            return adjustWindow();
        }
        if (isOnline()) {
            open(free);
            return free > 0 ? Effect.CREDIT : Effect.NOTHING;
        }
        return Effect.NOTHING;
    }

    /** Sets the window's free credit to the reported credit minus the messages in flight. */
    private Effect adjustWindow() {
        assert open : "a closed window gets no credit";
        probes = 0;
        boolean none = window.free() == 0;
        int more = window.adjust((int) (reportedCredit - granted + answered));
        granted += more;
        return none && more > 0 ? Effect.CREDIT : Effect.NOTHING;
    }

    /** Handles a refusal: the worker is full, unless a later report gave it credit. */
    public synchronized Effect refused(long epoch, long sequence) {
        if (!isCurrent(epoch)) {
            // Its node cannot queue for it either, so it is tried again only after a pause.
            pause(epoch);
            return Effect.NOTHING;
        }
        recordReport(0, sequence);
        fence();
        startEpoch(reportedCredit);
        return reportedCredit > 0 ? Effect.CREDIT : Effect.NOTHING;
    }

    /** Stops sending until {@link #resume}, for a failure that no credit update will follow. */
    public synchronized void pause(long epoch) {
        boolean current = epoch == window.epoch();
        if (isCurrent(epoch)) {
            fence();
            startEpoch(0);
        }
        if (current) {
            paused = true;
            peer.pause(this);
        }
    }

    /** Marks it offline; true if that is a change and no later report contradicts it. */
    public synchronized boolean markOffline(long epoch, long sequence) {
        if (epoch != window.epoch() || reportedOffline) {
            return false;
        }
        if (sequence < reportSequence) {
            refused(epoch, sequence);
            return false;
        }
        reportedOffline = true;
        if (open) {
            close();
        }
        return true;
    }

    /** Tries again after a {@link #pause}. */
    synchronized Effect resume() {
        if (!paused) {
            return Effect.NOTHING;
        }
        paused = false;
        if (open) {
            int more = window.adjust(1);
            granted += more;
        }
        return Effect.CREDIT;
    }

    /**
     * Called periodically. Allows one trial message after several checks in which the worker was
     * full with nothing in flight, paused, or reported offline although the registry says online.
     */
    synchronized Effect probe() {
        boolean idle =
                paused
                        || (reportedOffline && record.online())
                        || (open && window.free() == 0 && granted == answered);
        probes = idle ? probes + 1 : 0;
        if (probes < PROBES) {
            return Effect.NOTHING;
        }
        probes = 0;
        if (reportedOffline) {
            reportedOffline = false;
            syncWindow();
            return Effect.CREDIT;
        }
        if (paused) {
            return resume();
        }
        granted += window.adjust(1);
        return Effect.CREDIT;
    }

    /** Releases the credit of a message that was not sent, or that is returned to the group. */
    public synchronized Effect returned(long epoch) {
        if (!isCurrent(epoch)) {
            return countFenced(epoch);
        }
        return window.release() ? Effect.CREDIT : Effect.NOTHING;
    }

    private boolean isCurrent(long epoch) {
        return open && epoch == window.epoch();
    }

    private Effect countFenced(long epoch) {
        Long left = fences.get(epoch);
        if (left == null) {
            return Effect.NOTHING;
        }
        assert left > 0 : "a drained epoch has no fence";
        if (left > 1) {
            fences.put(epoch, left - 1);
            return Effect.NOTHING;
        }
        fences.remove(epoch);
        return Effect.DRAINED;
    }
}
