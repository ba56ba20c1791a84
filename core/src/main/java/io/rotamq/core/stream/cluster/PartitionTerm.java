package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.move.MoveMark;
import io.rotamq.core.stream.move.MoveSource;
import io.rotamq.core.stream.move.MoveTarget;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's time as the leader of a slot that holds some of a partition. It compares the catalog
 * with the log's {@link MoveMark} and takes one step at a time: it serves the partition, copies it
 * here, or deletes what has moved away. Owned by the stream's shard.
 */
final class PartitionTerm implements MoveSource.Owner, MoveTarget.Source {
    private static final long RETRY_MILLIS = 250;
    private static final long RECORD_MILLIS = 1_000;

    /** A failure is not reported if the term ends meanwhile, which is its usual cause. */
    private static final long REPORT_MILLIS = 750;

    /** A move also waits for the election of another slot. */
    private static final long QUIET_MILLIS = 5_000;

    /** A backup notices a move by its node's catalog, which must change before the data goes. */
    private static final long RELEASE_MILLIS = 2_000;

    /** A claim is the count of moves above a slot's epoch, so later stays outrank earlier ones. */
    private static final int EPOCH_BITS = 44;

    private static final EventType STORAGE_FAILED = EventType.warning("stream_storage_failed");

    final int index;
    final Slots.Leadership leadership;
    private final PartitionLeaders leaders;
    private final EventLoop loop;
    private @Nullable Logs logs;

    /** Null if it has to be read. */
    private @Nullable MoveMark mark;

    private @Nullable ServedPartition served;
    private boolean ownsUntiered;
    private int releasedAfter;
    private int slotsWhenMissed = -1;
    private boolean busy;
    private boolean recording;
    private boolean over;
    private long failingSince = Long.MAX_VALUE;

    private record Logs(Log whole, OwnedLog untiered, MoveSource source) {}

    PartitionTerm(
            int index, Slots.Leadership leadership, PartitionLeaders leaders, EventLoop loop) {
        this.index = index;
        this.leadership = leadership;
        this.leaders = leaders;
        this.loop = loop;
    }

    /** Takes the next step, if one is due. */
    void advance() {
        Place place = leaders.place(index);
        if (served != null && (served.moves < place.moves() || leaders.isDeleted())) {
            stopServing();
        }
        if (busy || over || !place.slots().contains(leadership.slot())) {
            return;
        }
        if (logs == null) {
            open();
        } else if (leaders.isDeleted()) {
            purge(logs.whole(), place);
        } else if (mark == null) {
            MoveMark.read(logs.untiered(), step(found -> mark = found));
        } else if (leadership.slot() == place.slot()) {
            hold(logs, mark, place);
        } else if (leadership.slot() == place.target()) {
            receive(logs, mark, place);
        } else if (mark.moves() < place.moves()) {
            release(logs.untiered(), mark, place);
        }
    }

    private void open() {
        Callback<Log> opened =
                step(log -> {
                    OwnedLog untiered = new OwnedLog(log.untiered(), loop);
                    logs = new Logs(log, untiered, new MoveSource(this, untiered, loop));
                });
        leaders.open(leadership, index, opened);
    }

    private void hold(Logs open, MoveMark known, Place place) {
        if (known.precedes(place.moves())) {
            missing(open.untiered(), place);
        } else if (!known.hasLeft(place.moves())) {
            if (served == null && place.target() != Place.NO_SLOT) {
                serveUnlessEmpty(open, place);
            } else {
                serve(open.whole(), place.moves());
            }
        } else if (known.moves() == place.moves() && !ownsUntiered) {
            takeOver(open.untiered());
        } else if (known.moves() == place.moves() && place.target() == Place.NO_SLOT) {
            // This node's catalog is outdated, or is of a backup that began before the move.
            record(place, place.movingTo(known.target()));
        }
    }

    /**
     * The slot may have been given up after the hand-over. A record here would then begin another
     * history, for which the target would discard its complete copy.
     */
    private void serveUnlessEmpty(Logs open, Place place) {
        open.untiered()
                .takeover(
                        step(end -> {
                            if (end == 0) {
                                sealEmpty(open.untiered(), place);
                            } else {
                                serve(open.whole(), place.moves());
                            }
                        }));
    }

    private void sealEmpty(OwnedLog log, Place place) {
        MoveMark sealed =
                new MoveMark(
                        MoveMark.State.SEALED, place.moves(), place.target(), MoveMark.EMPTY_SEAL);
        log.changeRows(List.of(sealed.row()), step(_ -> mark = sealed));
    }

    /**
     * The slot was restored from before the partition arrived, or was given up. Other backups may
     * have its messages, so it waits until an operator accepts the loss by changing {@code slots}.
     */
    private void missing(OwnedLog log, Place place) {
        if (slotsWhenMissed < 0) {
            slotsWhenMissed = leaders.wantedSlots();
        }
        MoveMark accepted = new MoveMark(MoveMark.State.ARRIVED, place.moves(), 0, 0);
        Callback<Long> then = step(_ -> mark = accepted);
        if (slotsWhenMissed == leaders.wantedSlots()) {
            then.failed(
                    StreamException.unavailable(
                            "slot %d is older than the partition's move there: restore backups that are all from before or all from after it, or change the stream's slots to accept the loss"
                                    .formatted(place.slot())));
        } else {
            report("slots has changed, so it goes on without what its slot lacks");
            log.takeover(then.after(_ -> log.changeRows(List.of(accepted.row()), then)));
        }
    }

    private void receive(Logs open, MoveMark known, Place place) {
        int moves = place.moves() + 1;
        if (served != null || known.hasLeft(moves)) {
            record(place, place.arrived());
        } else if (!ownsUntiered) {
            takeOver(open.untiered());
        } else {
            new MoveTarget(open.untiered(), this, moves, leaders.nextAttempt(leadership))
                    .run(
                            known,
                            leaders.copies,
                            step(arrived -> {
                                mark = arrived;
                                serve(open.whole(), moves);
                            }));
        }
    }

    /**
     * The takeover shows that this term still commits, and so that its mark is current. A log that
     * is not sealed is of a restore, and may be the only copy.
     */
    private void release(OwnedLog log, MoveMark known, Place place) {
        if (releasedAfter == place.moves()) {
            record(place, place.released());
            return;
        }
        Callback<Long> then = step(_ -> releasedAfter = place.moves());
        Callback<Long> delete =
                then.after(_ ->
                        log.trim(
                                Long.MAX_VALUE,
                                then.after(_ -> log.clear(false, known.row(), then))));
        loop.schedule(
                loop.now() + RELEASE_MILLIS,
                () -> log.takeover(known.state() == MoveMark.State.SEALED ? delete : then));
    }

    private void purge(Log whole, Place place) {
        OwnedLog log = new OwnedLog(whole, loop);
        Callback<Long> then =
                step(_ -> {
                    over = true;
                    leaders.purged(index, leadership.slot() == place.slot());
                });
        log.takeover(then.after(_ -> log.delete(then)));
    }

    private void takeOver(OwnedLog untiered) {
        untiered.takeover(step(_ -> ownsUntiered = true));
    }

    private void record(Place from, Place to) {
        if (!recording) {
            recording = true;
            leaders.record(
                    index,
                    from,
                    to,
                    () ->
                            loop.schedule(
                                    loop.now() + RECORD_MILLIS,
                                    () -> {
                                        recording = false;
                                        advance();
                                    }));
        }
    }

    private void serve(Log log, int moves) {
        if (served != null || over || leaders.isDeleted()) {
            return;
        }
        ownsUntiered = false;

        Partition opening = leaders.partition(index, log);
        long claim = ((long) moves << EPOCH_BITS) + leadership.epoch();
        opening.open(
                step(_ -> {
                    if (!over && !leaders.isDeleted() && moves >= leaders.place(index).moves()) {
                        served = leaders.serve(opening, moves, claim);
                    } else {
                        opening.close();
                    }
                }));
    }

    private void stopServing() {
        if (served != null) {
            served.stop();
            served = null;
        }
    }

    /** A request of the slot that the partition moves to. */
    void answer(Decoder in, Callback<Encoder> reply) {
        if (logs == null || over) {
            reply.failed(StreamException.unavailable("its slot has not opened it"));
        } else {
            logs.source().handle(in, reply);
        }
    }

    @Override
    public @Nullable Partition partition() {
        return served == null ? null : served.partition;
    }

    @Override
    public long seal() {
        return ownsUntiered
                        && mark != null
                        && mark.is(MoveMark.State.SEALED, leaders.place(index).moves())
                ? mark.seal()
                : 0;
    }

    /** The takeover fences whatever the closed partition still tries to write. */
    @Override
    public void seal(Callback<Long> then) {
        ServedPartition last = served;
        Place place = leaders.place(index);
        if (busy || over || last == null || place.target() == Place.NO_SLOT) {
            then.failed(StreamException.unavailable("its slot has a new leader"));
            return;
        }
        OwnedLog log = Objects.requireNonNull(logs).untiered();
        MoveMark sealed =
                new MoveMark(MoveMark.State.SEALED, last.moves, place.target(), leadership.epoch());
        Callback<Long> done =
                step(
                        _ -> {
                            mark = sealed;
                            ownsUntiered = true;
                            then.done(sealed.seal());
                        },
                        then::failed);
        served = null;
        last.resign(
                leaders::fence,
                done.after(_ ->
                        log.takeover(
                                done.after(_ -> log.changeRows(List.of(sealed.row()), done)))));
    }

    @Override
    public void ask(Consumer<Encoder> question, Callback<Decoder> then) {
        if (over || leaders.isDeleted() || leaders.place(index).target() != leadership.slot()) {
            then.failed(StreamException.unavailable("the move has ended"));
        } else {
            leaders.askSource(index, question, then);
        }
    }

    @Override
    public void copied(long offset) {
        failingSince = Long.MAX_VALUE;
        leaders.copied(index, offset);
    }

    void prepareToResign(Callback<Boolean> then) {
        if (served == null) {
            then.done(true);
        } else {
            served.prepareToResign(() -> then.done(true));
        }
    }

    void resign(Callback<List<Long>> then) {
        over = true;
        if (served == null) {
            then.done(List.of());
        } else {
            served.resign(leaders::fence, then);
        }
    }

    void end() {
        over = true;
        stopServing();
    }

    private <T> Callback<T> step(Consumer<T> done) {
        return step(done, _ -> {});
    }

    /** Begins a step. After a failure nothing is known of the log. */
    private <T> Callback<T> step(Consumer<T> done, Consumer<StreamException> failed) {
        busy = true;
        return Callback.of(
                result -> {
                    busy = false;
                    done.accept(result);
                    advance();
                    failingSince = busy ? failingSince : Long.MAX_VALUE;
                },
                problem -> {
                    mark = null;
                    ownsUntiered = false;
                    failed.accept(problem);
                    loop.schedule(loop.now() + RETRY_MILLIS, () -> retry(problem));
                });
    }

    private void retry(StreamException problem) {
        busy = false;
        failingSince = Math.min(failingSince, loop.now());
        boolean moving = !leaders.place(index).isSettled();
        if (!over && loop.now() - failingSince >= (moving ? QUIET_MILLIS : REPORT_MILLIS)) {
            report(problem.getMessage());
        }
        advance();
    }

    private void report(@Nullable String detail) {
        loop.meter()
                .event(
                        STORAGE_FAILED,
                        LogSubject.of("stream", leaders.name()),
                        "partition " + index + ": " + detail);
    }
}
