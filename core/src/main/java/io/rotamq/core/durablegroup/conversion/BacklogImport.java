package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.durablegroup.binding.BacklogPlaceholder;
import io.rotamq.core.durablegroup.binding.GroupBinding;
import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Backlog;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in moving a plain group's backlog into the stream of its durable group.
 *
 * <ol>
 *   <li>While the catalog says {@link Backlog#IMPORTING}, publishes join the backlog, and the group
 *       skips their records. A {@link BacklogAppender} takes the backlog in the plain group's
 *       order.
 *   <li>When little is left on all nodes, any of them changes the catalog to {@link
 *       Backlog#IMPORTED}.
 *   <li>Publishes then bypass the group, behind an {@link ImportGate} until nothing is left.
 * </ol>
 *
 * The group and the appender stay, for what a session or a recovered node returns later. Begun on
 * any thread; then owned by the stream's shard.
 *
 * <p>The group is durable from the start, so that workers need not idle and can settle explicitly.
 * The price is that publishes during the import are stored twice.
 */
public final class BacklogImport {
    private static final long POLL_MILLIS = 20;
    private static final long GATE_POLL_MILLIS = 1;

    /** How long plain deliveries can delay the start while no worker completes one. */
    private static final long MAX_IDLE_MILLIS = 30_000;

    /** Longer than the adoption of a lost node. */
    private static final long MAX_GATE_MILLIS = 60_000;

    /** A message that moves between two nodes can be missed by one round of questions. */
    private static final int ROUNDS = 2;

    private static final EventType INCOMPLETE = EventType.warning("import_may_reorder");

    private final ImportCatalog catalog;
    private final GroupHost host;
    private final TargetStream stream;
    private final EventLoop loop;
    private final SubscriptionFilter group;
    private final BacklogAppender appender;
    private final Worker placeholder;
    private final Group live;
    private final Nodes others;

    private volatile boolean importing;
    private volatile @Nullable ImportGate gate;
    private volatile boolean closed;
    private volatile ImportProgress total = ImportProgress.UNKNOWN;

    private boolean queuing = true;
    private boolean appending;
    private boolean changing;
    private int rounds;
    private long deadline;

    /** The other nodes of the cluster. */
    public interface Nodes {
        Nodes NONE = (_, then) -> then.done(List.of());

        /** Called and answered on the stream's shard. */
        void ask(long groupId, Callback<List<ImportProgress>> then);
    }

    /**
     * From now on the group exists, also for the recovery, and its workers get nothing from its
     * backlog.
     */
    BacklogImport(
            GroupHost host,
            ImportCatalog catalog,
            TargetStream stream,
            GroupDefinition definition,
            Nodes others) {
        this.catalog = catalog;
        this.host = host;
        this.stream = stream;
        this.loop = stream.loop();
        this.group = definition.group();
        this.others = others;
        this.appender = new BacklogAppender(host, stream, definition);
        this.importing = definition.backlog() == Backlog.IMPORTING;
        host.routes().divert(group, appender, importing);
        this.placeholder = host.routes().admitPlaceholder(group, true);
        this.live = placeholder.group();
    }

    /**
     * @param cutover the group has no start until that has released its records
     */
    void start(@Nullable Cutover cutover) {
        loop.execute(() -> {
            if (!importing && gate == null && live.pending() > 0) {
                // A crash has interrupted the last step.
                gate = new ImportGate(stream, group.toString(), loop);
            }
            if (cutover == null) {
                host.afterEachShard(loop, this::begin);
            } else {
                cutover.afterRelease(() -> host.afterEachShard(loop, this::begin));
            }
        });
    }

    private void begin() {
        deadline = loop.now() + MAX_IDLE_MILLIS;
        if (!importing) {
            stopQueuing();
        }
        poll();
    }

    /** Call it before the next catalog is installed. */
    void update(GroupDefinition next) {
        if (importing && next.backlog() == Backlog.IMPORTED) {
            gate = new ImportGate(stream, group.toString(), loop);
            importing = false;
            host.routes().divert(group, appender, false);
            host.afterEachShard(loop, this::stopQueuing);
        }
    }

    private void stopQueuing() {
        queuing = false;
        rounds = 0;
        deadline = loop.now() + MAX_GATE_MILLIS;
        startAppending();
    }

    private void startAppending() {
        appending = true;
        appender.start();
    }

    /** The group has been deleted, or the node stops. */
    void close() {
        closed = true;
        host.routes().divert(group, null, false);
        appender.close();
        BacklogPlaceholder.remove(host, placeholder);
    }

    /** That of all nodes at the last poll; done only once publishes are released. Any thread. */
    ImportProgress progress() {
        return total;
    }

    private void poll() {
        if (closed) {
            finish();
            return;
        }
        measure(
                Callback.of(
                        own ->
                                others.ask(
                                        appender.groupId(),
                                        Callback.of(
                                                all ->
                                                        polled(
                                                                all.stream()
                                                                        .reduce(
                                                                                own,
                                                                                ImportProgress
                                                                                        ::plus)),
                                                _ -> polled(own.plus(ImportProgress.UNKNOWN)))),
                        _ -> {}));
    }

    private void polled(ImportProgress now) {
        ImportGate closing = gate;
        if (!queuing && closing == null) {
            finish();
            return;
        }
        if (!queuing && closing != null) {
            closing.tick();
            rounds = now.isDone() ? rounds + 1 : 0;
            if (rounds >= ROUNDS || isOverdue()) {
                finish();
                return;
            }
        } else if (!appending) {
            awaitWorkers(now);
        } else if (importing
                && now.jobs() == 0
                && now.remaining() <= 2L * BacklogAppender.MAX_BATCH) {
            declareImported();
        }
        total = now.plus(new ImportProgress(0, 0, 0, false, true));
        boolean urgent = closing != null && loop.now() < deadline - MAX_GATE_MILLIS + 1_000;
        loop.schedule(loop.now() + (urgent ? GATE_POLL_MILLIS : POLL_MILLIS), this::poll);
    }

    private boolean isOverdue() {
        if (loop.now() < deadline) {
            return false;
        }
        loop.meter()
                .event(
                        INCOMPLETE,
                        LogSubject.of("group", group.toString()),
                        "a node has not finished moving its backlog; those messages will follow"
                                + " newer ones");
        return true;
    }

    /** Without key locks, a delivery that returned would follow later messages of its key. */
    private void awaitWorkers(ImportProgress now) {
        if (now.acknowledged() > total.acknowledged()) {
            deadline = loop.now() + MAX_IDLE_MILLIS;
        }
        rounds = now.jobs() == 0 ? rounds + 1 : 0;
        if (rounds >= ROUNDS || loop.now() >= deadline || !awaitsDeliveries()) {
            startAppending();
        }
    }

    private boolean awaitsDeliveries() {
        return live.hasAffinity() && !live.ordersByKey();
    }

    private void declareImported() {
        if (changing) {
            return;
        }
        changing = true;
        Runnable retry =
                () -> loop.execute(() -> loop.schedule(loop.now() + 1_000, () -> changing = false));
        try {
            catalog.change(
                    current -> current.withImported(group, appender.groupId()),
                    Callback.of(_ -> {}, _ -> retry.run()));
        } catch (StreamException e) {
            retry.run();
        }
    }

    private void finish() {
        ImportGate closing = gate;
        gate = null;
        if (closing != null) {
            closing.open();
        }
        total = ImportProgress.DONE;
    }

    /** This node's progress. Called and answered on the stream's shard. */
    void measure(Callback<ImportProgress> then) {
        boolean open = queuing;
        boolean asksWorkers = !appending && awaitsDeliveries();
        GroupBinding.askBusy(
                host,
                asksWorkers ? GroupBinding.connectedWorkers(host, group) : List.of(),
                appender.loop(),
                busy -> {
                    ImportProgress own = onOwnerShard(busy, open);
                    loop.execute(() -> then.done(own));
                });
    }

    private ImportProgress onOwnerShard(boolean busy, boolean open) {
        return new ImportProgress(
                (long) live.pending() + appender.uncommitted(),
                live.blockers() + (busy ? 1 : 0),
                live.totals().acknowledged(),
                live.isInTransit(),
                open);
    }
}
