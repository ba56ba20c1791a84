package io.rotamq.core.durablegroup.change;

import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.durablegroup.change.ChangeNodes.Answers;
import io.rotamq.core.durablegroup.change.ChangeReport.Part;
import io.rotamq.core.durablegroup.conversion.ImportGate;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.PendingChange;
import io.rotamq.core.stream.model.StreamException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in changing one group. Every step rests on the catalog and the logs alone, so
 * any node can take it, also after a restart.
 *
 * <ol>
 *   <li>From the catalog that begins the change, each publish is a job in the new stream, and none
 *       in the old one. A cluster node holds those jobs back until its peers have that catalog too,
 *       or a device that moves to a slower node would get ahead of its own messages.
 *   <li>When all nodes have flushed their earlier jobs, the partitions' ends seal the change.
 *   <li>When the saved cursors have reached those ends, the group moves to the new stream.
 * </ol>
 *
 * A change that is made while another waits takes the first two steps at once, in the stream of
 * that one, and the third when the group has got there.
 *
 * <p>Begun on any thread; then owned by the old stream's shard.
 *
 * <p>It does not use the cut of {@code Cutover}, which lives in memory and may repeat messages
 * after a fault.
 */
final class GroupChange {
    private static final long MIN_POLL_MILLIS = 5;
    private static final long MAX_POLL_MILLIS = 500;
    private static final long RETRY_MILLIS = 1_000;

    private final GroupHost host;
    private final RunningChanges.CatalogWriter catalog;
    private final SourceStream stream;
    private final @Nullable ChangeNodes nodes;
    private final EventLoop loop;
    private final long id;
    private final long group;
    private final String target;
    private final int partitions;

    private volatile boolean sealed;
    private volatile boolean closed;
    private volatile boolean targetLeft;
    private volatile List<String> awaited = List.of();
    private @Nullable Hold hold;
    private boolean flushed;
    private long began;

    /** The gate before the new stream, which belongs to that stream's shard. */
    record Hold(ImportGate gate, EventLoop loop) {}

    /**
     * @param nodes null on a standalone broker
     */
    GroupChange(
            GroupHost host,
            RunningChanges.CatalogWriter catalog,
            SourceStream stream,
            @Nullable ChangeNodes nodes,
            PendingChange change) {
        this.host = host;
        this.catalog = catalog;
        this.stream = stream;
        this.nodes = nodes;
        this.loop = stream.loop();
        this.id = change.id();
        this.target = change.change().stream();
        this.group = change.group().id();
        this.partitions = change.source().partitions();
    }

    /**
     * Call it once publishes go to the new stream.
     *
     * @param guard the cluster, if this node may have earlier jobs on their way to it
     */
    void start(@Nullable Hold held, @Nullable ChangeNodes guard) {
        loop.execute(() -> {
            hold = held;
            began = loop.now();
            if (guard != null) {
                guard.flushing();
            }
            // Once each shard has had a turn, the publishes from before are here.
            host.afterEachShard(loop, () -> awaitFlush(null, guard));
            poll();
        });
    }

    private void awaitFlush(@Nullable BooleanSupplier known, @Nullable ChangeNodes guard) {
        BooleanSupplier barrier = known == null ? stream.barrier() : known;
        flushed = barrier != null && barrier.getAsBoolean();
        if (!flushed && !closed) {
            loop.schedule(loop.now() + MIN_POLL_MILLIS, () -> awaitFlush(barrier, guard));
        } else if (guard != null) {
            if (!flushed) {
                guard.abandonRecords();
            }
            guard.flushed();
        }
    }

    /** Any thread. */
    void seal() {
        sealed = true;
        loop.execute(this::release);
    }

    /**
     * The jobs of a stream have got their end, so none that is held back may follow. Any thread.
     */
    void ended(String name) {
        if (name.equals(target)) {
            targetLeft = true;
        }
    }

    /** The change has ended, or the group has been deleted. Any thread. */
    void close() {
        closed = true;
        loop.execute(this::release);
    }

    private void release() {
        Hold held = hold;
        hold = null;
        if (held != null) {
            held.loop().execute(targetLeft ? held.gate()::abandon : held.gate()::open);
        }
    }

    /** The group's identifier in its present stream. */
    long group() {
        return group;
    }

    /** The nodes that the latest round of questions has missed. Any thread. */
    List<String> awaited() {
        return awaited;
    }

    /**
     * @param save whether to leave out a partition unless its cursors can be saved, which also
     *     shows that no other node has taken it over
     */
    void report(boolean save, Callback<ChangeReport> then) {
        if (save && !sealed) {
            stream.fence(id, then.after(_ -> measure(true, then)));
        } else {
            measure(save, then);
        }
    }

    private void measure(boolean save, Callback<ChangeReport> then) {
        boolean wasFlushed = flushed;
        stream.status(
                then.after(status -> {
                    ChangeReport report = ChangeReport.of(wasFlushed, stream, status, id);
                    if (save) {
                        save(report, then);
                    } else {
                        then.done(report);
                    }
                }));
    }

    private void save(ChangeReport report, Callback<ChangeReport> then) {
        Callback.<Part, Optional<Part>>all(
                report.partitions(),
                (part, done) ->
                        stream.saveCursors(
                                part.index(),
                                Callback.of(
                                        _ -> done.done(Optional.of(part)),
                                        _ -> done.done(Optional.empty()))),
                then.after(saved ->
                        then.done(
                                new ChangeReport(
                                        report.flushed(),
                                        report.sealed(),
                                        saved.stream().flatMap(Optional::stream).toList()))));
    }

    private void poll() {
        if (closed) {
            return;
        }
        boolean completing = sealed;
        ask(
                false,
                answers -> {
                    awaited = answers.missing();
                    Hold held = hold;
                    if (answers.silent().isEmpty()) {
                        release();
                    } else if (held != null) {
                        held.loop().execute(held.gate()::tick);
                    }
                    // Only a second round reads ends that are later than every node's flush.
                    if (isDue(answers, completing)) {
                        ask(true, saved -> step(saved, completing));
                    } else {
                        pollLater();
                    }
                });
    }

    private void ask(boolean save, Consumer<Answers> then) {
        if (nodes != null) {
            nodes.ask(id, save, then);
        } else {
            report(
                    save,
                    Callback.of(
                            own -> then.accept(new Answers(List.of(own), List.of(), List.of())),
                            _ -> pollLater()));
        }
    }

    private boolean isDue(Answers answers, boolean completing) {
        return answers.missing().isEmpty()
                && answers.reports().stream()
                        .allMatch(each -> completing ? each.sealed() : each.flushed())
                && ends(answers, completing).size() == partitions;
    }

    /** By partition; a deposed leader may report it too. */
    private static Map<Integer, Part> ends(Answers answers, boolean onlyFinished) {
        Map<Integer, Part> ends = new TreeMap<>();
        answers.reports().stream()
                .flatMap(each -> each.partitions().stream())
                .filter(each -> each.finished() || !onlyFinished)
                .forEach(each ->
                        ends.merge(each.index(), each, (a, b) -> a.end() >= b.end() ? a : b));
        return ends;
    }

    private void step(Answers saved, boolean completing) {
        if (closed || !isDue(saved, completing)) {
            pollLater();
            return;
        }
        long now = loop.clock().wallMillis();
        List<Part> ends = List.copyOf(ends(saved, false).values());
        Runnable retry = () -> loop.schedule(loop.now() + RETRY_MILLIS, this::poll);
        try {
            catalog.change(
                    current ->
                            completing
                                    ? ChangePlan.complete(current, id)
                                    : ChangePlan.seal(current, id, ends, now),
                    Callback.of(_ -> loop.execute(this::pollLater), _ -> loop.execute(retry)));
        } catch (StreamException e) {
            retry.run();
        }
    }

    /** Often at first, so that an idle group changes at once. */
    private void pollLater() {
        long now = loop.now();
        loop.schedule(
                now + Math.clamp((now - began) / 8, MIN_POLL_MILLIS, MAX_POLL_MILLIS), this::poll);
    }
}
