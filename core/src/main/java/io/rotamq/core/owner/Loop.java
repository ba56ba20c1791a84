package io.rotamq.core.owner;

import io.rotamq.core.session.Timers.Timer;
import io.rotamq.mqtt.Will;

/** A shard, as those see it who look after the owners of sessions. */
public interface Loop {
    /** Runs an action on the shard; the only method for other threads. */
    void execute(Runnable action);

    /** Runs an action on the shard after so many milliseconds. */
    Timer schedule(long millis, Runnable action);

    /** Milliseconds of the core's clock. */
    long now();

    /** A number for a request that no other of this node has; its answer comes to this shard. */
    long request();

    /** Publishes a will that this node has taken out of the registry. */
    void publish(Will will, String clientId);

    /**
     * Counts a will of which nobody can tell whether it was published; it is not published again.
     */
    void doubtWill();
}
