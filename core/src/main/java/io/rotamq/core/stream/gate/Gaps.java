package io.rotamq.core.stream.gate;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds waiting keys and ends their waits, for a timeout or an operator, within one append. */
final class Gaps {
    private static final int MAX_KEYS = 256;

    private final GateState state;
    private final GateBatch batch;
    private final Sequencer sequencer;

    /** Null if the option has been removed, which ends every wait. */
    private final @Nullable Sequence options;

    Gaps(GateContext context, GateState state, GateBatch batch, @Nullable Sequence options) {
        this.state = state;
        this.batch = batch;
        this.options = options;
        sequencer = new Sequencer(context, state, batch, options);
    }

    /** Whether {@link #sweep} may find work. */
    static boolean isSweepDue(GateState state, @Nullable Sequence options, long cutoff) {
        long waiting =
                state.totals.get(GateFigure.WAITING_KEYS)
                        - state.totals.get(GateFigure.STOPPED_KEYS);
        return resumesStopped(state, options) || (waiting > 0 && state.oldestWait <= cutoff);
    }

    private static boolean resumesStopped(GateState state, @Nullable Sequence options) {
        return state.totals.get(GateFigure.STOPPED_KEYS) > 0
                && (options == null || options.onGap() == OnGap.SKIP);
    }

    /** Ends some of the waits that began up to that time. */
    void sweep(long cutoff, Callback<Boolean> then) {
        boolean stopped = resumesStopped(state, options);
        scan(
                stopped ? GateRows.STOPPED : GateRows.WAITING,
                MAX_KEYS,
                then.after(rows -> {
                    if (!stopped) {
                        state.oldestWait = rows.isEmpty() ? Long.MAX_VALUE : since(rows.getFirst());
                    }
                    Stream<Log.Row> due =
                            rows.stream().filter(row -> stopped || since(row) <= cutoff);
                    checkpoints(
                            due.map(Gaps::name).toList(),
                            then.after(all -> expire(all, cutoff, then)));
                }));
    }

    private void expire(Collection<Checkpoint> due, long cutoff, Callback<Boolean> then) {
        readArrivals(
                due.iterator(),
                then.after(_ ->
                        sequencer.releaseAll(
                                due.iterator(), each -> sequencer.expire(each, cutoff), then)));
    }

    /** Without them, a record would end its wait as early as the oldest that its key has had. */
    private void readArrivals(Iterator<Checkpoint> checkpoints, Callback<Boolean> then) {
        while (checkpoints.hasNext()) {
            Checkpoint next = checkpoints.next();
            if (!next.knowsArrivals()) {
                GateRows.forEach(
                        state.log,
                        next.parkedUpTo(next.lastParked()),
                        row ->
                                next.arrived(
                                        Checkpoint.numberOf(row),
                                        new StreamRecord(0, row.value()).time()),
                        then.after(_ -> readArrivals(checkpoints, then)));
                return;
            }
        }
        then.done(true);
    }

    void handle(GapRequest request, Callback<List<WaitingKey>> then) {
        String key = request.key();
        if (options == null) {
            then.failed(StreamException.conflict("the stream has no option sequence"));
        } else if (key == null) {
            list((int) request.number(), then);
        } else {
            Callback<Collection<Checkpoint>> act =
                    then.after(found -> act(request, key, found, then));
            Callback<List<String>> named = then.after(names -> checkpoints(names, act));
            // Without a generation of its own, a key may still wait under one of earlier options.
            if (request.generation() == null
                    && (request.action() != GapRequest.Action.SET
                            || options.generation() != null)) {
                state.checkpoints.findWaiting(key, named);
            } else {
                named.done(
                        List.of(Checkpoint.name(key, Objects.toString(request.generation(), ""))));
            }
        }
    }

    private void act(
            GapRequest request,
            String key,
            Collection<Checkpoint> found,
            Callback<List<WaitingKey>> then) {
        List<Checkpoint> waiting = found.stream().filter(each -> each.parked() > 0).toList();
        List<WaitingKey> before = views(waiting);
        switch (request.action()) {
            case LIST -> then.done(before);
            case SKIP -> {
                if (waiting.isEmpty()) {
                    then.failed(StreamException.notFound("key \"" + key + "\" waits for nothing"));
                    return;
                }
                waiting.forEach(sequencer::skip);
                release(waiting, then.after(_ -> then.done(before)));
            }
            case SET -> {
                if (found.size() != 1) {
                    then.failed(
                            StreamException.invalid(
                                    "generation: is required, since %d generations of key \"%s\" wait"
                                            .formatted(found.size(), key)));
                    return;
                }
                set(found.iterator().next(), request.number(), then);
            }
        }
    }

    private void set(Checkpoint checkpoint, long number, Callback<List<WaitingKey>> then) {
        long modulus = Objects.requireNonNull(options).modulus();
        if (modulus > 0 && number >= modulus) {
            then.failed(StreamException.invalid("next: must be below the modulus, " + modulus));
            return;
        }
        long count = checkpoint.unwrap(number, modulus);
        sequencer.move(checkpoint, count < 0 ? count + modulus : count);
        checkpoint.since = batch.now;
        release(List.of(checkpoint), then.after(_ -> then.done(views(List.of(checkpoint)))));
    }

    private void release(List<Checkpoint> checkpoints, Callback<Boolean> then) {
        sequencer.releaseAll(checkpoints.iterator(), _ -> Sequencer.NO_GAPS, then);
    }

    private void list(int limit, Callback<List<WaitingKey>> then) {
        if (state.totals.get(GateFigure.WAITING_KEYS) == 0) {
            then.done(List.of());
            return;
        }
        Callback.<GateRows, List<Log.Row>>all(
                List.of(GateRows.STOPPED, GateRows.WAITING),
                (kind, done) -> scan(kind, limit, done),
                then.after(both ->
                        checkpoints(
                                both.stream()
                                        .flatMap(List::stream)
                                        .limit(limit)
                                        .map(Gaps::name)
                                        .toList(),
                                then.after(found -> then.done(views(found))))));
    }

    private void scan(GateRows index, int max, Callback<List<Log.Row>> then) {
        state.log.scanRows(index.all(), max, GateRows.PAGE_BYTES, then);
    }

    private void checkpoints(List<String> names, Callback<Collection<Checkpoint>> then) {
        state.checkpoints.get(names, then.after(found -> then.done(found.values())));
    }

    private List<WaitingKey> views(Collection<Checkpoint> checkpoints) {
        return checkpoints.stream()
                .map(each -> WaitingKey.of(each, Objects.requireNonNull(options), batch.now))
                .toList();
    }

    private static long since(Log.Row index) {
        return GateRows.afterPrefix(index).getLong();
    }

    private static String name(Log.Row index) {
        return Checkpoint.readName(
                GateRows.afterPrefix(index).position(GateRows.PREFIX + Long.BYTES));
    }
}
