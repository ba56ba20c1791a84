package io.rotamq.core.stream.move;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One attempt to copy a partition from its {@link MoveSource} into this slot. It keeps the records
 * of earlier attempts. Owned by the stream's shard.
 */
public final class MoveTarget {
    private final OwnedLog log;
    private final Source source;
    private final int moves;
    private final long id;
    private long end;

    /** The way to the leader of the partition's present slot. */
    public interface Source {
        /** Fails if the move no longer concerns this term. */
        void ask(Consumer<Encoder> question, Callback<Decoder> then);

        /** The records before this offset are copied. */
        void copied(long offset);
    }

    /**
     * @param log untiered, and taken over
     * @param moves how often the partition will have moved
     * @param id unlike that of any other attempt
     */
    public MoveTarget(OwnedLog log, Source source, int moves, long id) {
        this.log = log;
        this.source = source;
        this.moves = moves;
        this.id = id;
    }

    /**
     * The result is the mark of the complete log.
     *
     * @param turns lets one partition at a time copy while its source still serves it
     */
    public void run(MoveMark mark, OperationQueue turns, Callback<MoveMark> then) {
        log.startAt(
                0,
                then.after(logEnd -> {
                    end = logEnd;
                    log.read(
                            Math.max(0, end - 1),
                            1,
                            1,
                            then.after(last -> begin(last, mark, turns, then)));
                }));
    }

    private void begin(
            List<Log.Entry> last, MoveMark mark, OperationQueue turns, Callback<MoveMark> then) {
        byte[] record = last.isEmpty() ? new byte[0] : last.getFirst().record();
        source.ask(
                out -> out.number(MoveSource.BEGIN).number(id).number(end).bytes(record),
                then.after(in -> {
                    long seal = in.number();
                    if (mark.is(MoveMark.State.ARRIVED, moves)
                            && (seal == mark.seal() || seal == MoveMark.EMPTY_SEAL)) {
                        then.done(mark);
                        return;
                    }
                    Log.Row receiving = new MoveMark(MoveMark.State.RECEIVING, moves, 0, 0).row();
                    log.clear(
                            !in.flag(),
                            receiving,
                            then.after(logEnd -> {
                                end = logEnd;
                                copy(seal != 0, turns, then);
                            }));
                }));
    }

    private void copy(boolean sealed, OperationQueue turns, Callback<MoveMark> then) {
        Runnable rest = () -> copyUntil(MovePage::isLast, then.after(last -> finish(last, then)));
        if (sealed) {
            rest.run();
        } else {
            turns.<MovePage>submit(
                    done -> copyUntil(page -> page.seal() != 0, done), then.after(_ -> rest.run()));
        }
    }

    private void copyUntil(Predicate<MovePage> goal, Callback<MovePage> then) {
        source.ask(
                out -> out.number(MoveSource.NEXT).number(id),
                then.after(in -> {
                    MovePage page = MovePage.read(in);
                    store(
                            page,
                            then.after(_ -> {
                                source.copied(end);
                                if (goal.test(page)) {
                                    then.done(page);
                                } else {
                                    copyUntil(goal, then);
                                }
                            }));
                }));
    }

    /** After the seal even a nearly full disk takes it, or workers could free no space. */
    private void store(MovePage page, Callback<Long> then) {
        if (page.first() > end) {
            log.startAt(
                    page.first(),
                    then.after(logEnd -> {
                        end = logEnd;
                        store(page, then);
                    }));
            return;
        }
        end += page.records().size();
        log.append(
                new Log.Append(page.records(), Map.of(), page.rows(), page.seal() != 0),
                page.state().isEmpty()
                        ? then
                        : then.after(_ -> log.writeState(page.state(), then)));
    }

    /** The source may have been trimmed since its records were copied, even beyond all of them. */
    private void finish(MovePage last, Callback<MoveMark> then) {
        MoveMark arrived = new MoveMark(MoveMark.State.ARRIVED, moves, 0, last.seal());
        Callback<Long> mark =
                then.after(_ ->
                        log.changeRows(
                                List.of(arrived.row()), then.after(_ -> then.done(arrived))));
        if (last.start() > end) {
            log.startAt(last.start(), mark);
        } else {
            log.trim(last.start(), mark);
        }
    }
}
