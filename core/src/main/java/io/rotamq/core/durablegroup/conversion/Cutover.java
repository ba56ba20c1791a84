package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PartitionWriter;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in moving plain groups onto a stream, so that each message reaches them once:
 * either live or from the stream.
 *
 * <p>From its beginning, publishes bypass the groups, but for one that {@linkplain BacklogImport
 * imports} its backlog. A group that starts at {@code latest} needs a <em>cut</em> in each
 * partition, before which all records were delivered live and after which none was. So new records
 * are held back until the earlier ones are committed, on every node; the ends are then the exact
 * cut. If that cannot be awaited, the cut is where the ends were at the beginning, which may repeat
 * messages and loses none.
 *
 * <p>Begun on any thread; then owned by the stream's shard.
 */
public final class Cutover {
    /** The longest wait for the earlier records. */
    public static final long FLUSH_MILLIS = 5_000;

    private static final long MAX_HELD_BYTES = 16 << 20;
    private static final EventType INEXACT = EventType.warning("cutover_may_repeat");

    private final TargetStream stream;
    private final GroupHost host;
    private final EventLoop loop;
    private final List<GroupDefinition> groups;
    private final boolean holds;
    private final List<PartitionWriter> earlier;
    private final List<Runnable> held = new ArrayList<>();
    private final List<Runnable> atExactCut = new ArrayList<>();
    private final Step flushed = new Step();
    private final Step cut = new Step();
    private final Step released = new Step();
    private @Nullable Runnable abort;
    private long heldBytes;

    /** Something that happens once, and what waits for it. */
    private static final class Step {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean done;

        void after(Runnable action) {
            if (done) {
                action.run();
            } else {
                waiting.add(action);
            }
        }

        void complete() {
            done = true;
            waiting.forEach(Runnable::run);
            waiting.clear();
        }
    }

    private Cutover(
            TargetStream stream,
            GroupHost host,
            EventLoop loop,
            List<GroupDefinition> definitions,
            boolean holds) {
        this.stream = stream;
        this.host = host;
        this.loop = loop;
        this.groups = definitions;
        this.holds = holds;
        Set<String> groups =
                definitions.stream()
                        .filter(each -> each.backlog() != GroupDefinition.Backlog.IMPORTING)
                        .map(each -> each.group().toString())
                        .collect(Collectors.toSet());
        this.earlier = stream.beginCutover(groups, next -> holds ? new Gate(next) : next);
    }

    /**
     * Call it before the new catalog is installed, and {@link #start} it once the groups are bound.
     *
     * @param mayHold false if no cut is needed, whatever the groups' starts
     * @return null if none of the added groups exists as a plain one
     */
    public static @Nullable Cutover begin(
            TargetStream stream,
            GroupHost host,
            EventLoop loop,
            List<GroupDefinition> added,
            boolean mayHold) {
        List<GroupDefinition> moving =
                added.stream()
                        .filter(each -> host.routes().group(each.share(), each.filter()) != null)
                        .toList();
        boolean needsCut =
                moving.stream().anyMatch(each -> each.start() instanceof Position.Latest);
        return moving.isEmpty()
                ? null
                : new Cutover(stream, host, loop, moving, mayHold && needsCut);
    }

    /** This cutover if it moves that group, else null. */
    public static @Nullable Cutover of(@Nullable Cutover cutover, GroupDefinition group) {
        return cutover != null && cutover.groups.contains(group) ? cutover : null;
    }

    /** The groups' identifiers, which are the same on every node. */
    public List<Long> id() {
        return groups.stream().map(GroupDefinition::id).toList();
    }

    /** Whether it holds records back, and so needs the other nodes. */
    public boolean holds() {
        return holds;
    }

    /** Cuts and releases without asking other nodes. */
    public void startAlone() {
        afterFlush(() -> finish(true));
        start(() -> finish(false));
    }

    private void finish(boolean exact) {
        cut(exact);
        release();
    }

    /**
     * Begins to wait for the earlier records.
     *
     * @param giveUp must cut and release; run if that takes too long, or too much is held
     */
    public void start(Runnable giveUp) {
        abort = giveUp;
        long deadline = loop.now() + FLUSH_MILLIS;
        // Once each shard has had a turn, its publishes from before the beginning are here.
        host.afterEachShard(loop, () -> awaitFlush(deadline));
    }

    private void awaitFlush(long deadline) {
        if (!holds || earlier.stream().allMatch(PartitionWriter::isIdle)) {
            flushed.complete();
        } else if (loop.now() >= deadline) {
            giveUp();
        } else if (!released.done) {
            loop.schedule(loop.now() + 1, () -> awaitFlush(deadline));
        }
    }

    private void giveUp() {
        if (abort != null && !released.done) {
            abort.run();
        }
    }

    /** Runs the action when all records that this node delivered live are committed. */
    public void afterFlush(Runnable action) {
        flushed.after(action);
    }

    /** Runs the action when this node has taken the cut in the partitions that it leads. */
    public void afterCut(Runnable action) {
        cut.after(action);
    }

    void afterRelease(Runnable action) {
        released.after(action);
    }

    /** Before {@link #start}: what records the partitions' ends, if they are the exact cut. */
    public void atExactCut(Runnable action) {
        if (holds) {
            atExactCut.add(action);
        }
    }

    /**
     * Only the first call counts.
     *
     * @param exact every node has flushed, and none has released
     */
    public void cut(boolean exact) {
        if (cut.done) {
            return;
        }
        if (exact) {
            atExactCut.forEach(Runnable::run);
        } else {
            groups.forEach(each ->
                    loop.meter()
                            .event(
                                    INEXACT,
                                    LogSubject.of("group", each.group().toString()),
                                    "earlier publishes were not confirmed in time; those of"
                                            + " this moment may be delivered twice"));
        }
        cut.complete();
    }

    /** Appends the held records. Every leader must have cut, or be told to before they arrive. */
    public void release() {
        if (!released.done) {
            held.forEach(Runnable::run);
            held.clear();
            stream.endCutover();
            released.complete();
        }
    }

    /** Holds a partition's records back until the release. */
    private final class Gate implements PartitionWriter {
        private final PartitionWriter next;

        Gate(PartitionWriter next) {
            this.next = next;
        }

        @Override
        public void append(byte[] record, @Nullable AppendListener then) {
            if (released.done) {
                next.append(record, then);
                return;
            }
            held.add(() -> next.append(record, then));
            heldBytes += record.length;
            if (heldBytes > MAX_HELD_BYTES) {
                giveUp();
            }
        }

        @Override
        public boolean isIdle() {
            return released.done && next.isIdle();
        }

        @Override
        public boolean isRefusing() {
            return next.isRefusing();
        }
    }
}
