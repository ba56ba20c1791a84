package io.rotamq.cluster;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Defers actions to the end of the calling event loop's turn, once each. Shards and link threads
 * wake each other in this way, so the one that is woken finds all frames of the turn.
 */
public final class EndOfTurn {
    private static final FastThreadLocal<EndOfTurn> CURRENT =
            new FastThreadLocal<>() {
                @Override
                protected EndOfTurn initialValue() {
                    return new EndOfTurn();
                }
            };

    private final Set<Runnable> actions = new LinkedHashSet<>();
    private final Runnable runActions = this::runActions;
    private @Nullable Runnable latest;

    private EndOfTurn() {}

    /** Runs the action at once unless the caller is a link thread, which never waits for it. */
    public static void deferOnLink(Runnable action) {
        if (Thread.currentThread() instanceof LinkThreadFactory.LinkThread) {
            defer(action);
        } else {
            action.run();
        }
    }

    /** Runs the action at once if the caller is not a running event loop. */
    @SuppressWarnings("ReferenceEquality") // a shortcut for the set's look-up
    static void defer(Runnable action) {
        if (!(ThreadExecutorMap.currentExecutor() instanceof SingleThreadEventLoop loop)
                || loop.isShuttingDown()) {
            action.run();
            return;
        }
        EndOfTurn turn = CURRENT.get();
        if (turn.latest == null) {
            loop.executeAfterEventLoopIteration(turn.runActions);
        }
        if (turn.latest != action) {
            turn.latest = action;
            turn.actions.add(action);
        }
    }

    private void runActions() {
        List<Runnable> due = List.copyOf(actions);
        actions.clear();
        latest = null;
        due.forEach(Runnable::run);
    }
}
