package io.rotamq.core.durablegroup.binding;

import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.function.BooleanSupplier;

/**
 * A worker that keeps a group from ending while it finishes the backlog from before it became
 * durable. Without it, that backlog would be dropped when the last worker leaves. Owned by the
 * stream's shard.
 */
public final class BacklogPlaceholder {
    private static final long CHECK_MILLIS = 200;

    private final GroupHost host;
    private final EventLoop loop;
    private final BooleanSupplier draining;
    private final Worker worker;

    private BacklogPlaceholder(
            GroupHost host, SubscriptionFilter group, EventLoop loop, BooleanSupplier draining) {
        this.host = host;
        this.loop = loop;
        this.draining = draining;
        this.worker = host.routes().admitPlaceholder(group, false);
    }

    public static void remove(GroupHost host, Worker placeholder) {
        if (host.routes().leave(placeholder)) {
            host.groupEnded(placeholder.group());
        }
    }

    /**
     * Joins the group until it has drained, or is no longer durable. Any thread, once it is bound.
     */
    static void join(
            GroupHost host, SubscriptionFilter group, EventLoop loop, BooleanSupplier draining) {
        loop.execute(new BacklogPlaceholder(host, group, loop, draining)::check);
    }

    private void check() {
        if (isNeeded()) {
            loop.schedule(loop.now() + CHECK_MILLIS, this::check);
        } else {
            // A worker that has just left may be returning its deliveries.
            host.afterEachShard(loop, this::leave);
        }
    }

    private void leave() {
        if (isNeeded()) {
            check();
        } else {
            remove(host, worker);
        }
    }

    private boolean isNeeded() {
        return host.routes().sources().feeds(worker.group().toString())
                && (draining.getAsBoolean() || worker.group().pending() > 0);
    }
}
