package io.rotamq.core.port.loop;

import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.loop.Timers.Timer;

/** A shard's event loop. Only {@link #execute} may be called from other threads. */
public interface EventLoop {
    /** The index of the shard. */
    int index();

    Clock clock();

    /** Monotonic milliseconds. */
    long now();

    CoreSettings settings();

    Meter meter();

    ShardStorage storage();

    /** Runs an action at the first tick at or after {@code at}, a value of {@link #now}. */
    Timer schedule(long at, Runnable action);

    /** Queues an action behind the tasks already in the mailbox. */
    void execute(Runnable action);

    /** Whether the mailbox has tasks, which a direct call would overtake. */
    boolean hasMail();

    /** Runs the tasks that are in the mailbox now. */
    void catchUp();
}
