package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.core.strategy.Roster;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A member that keeps a group from ending while it finishes the backlog from before it became
 * durable. Without it, that backlog would be dropped when the last worker leaves. Owned by the
 * stream's shard.
 */
final class BacklogPlaceholder {
    private static final long CHECK_MILLIS = 200;

    private final StreamHost host;
    private final EventLoop loop;
    private final BooleanSupplier draining;
    private final Member member;

    private BacklogPlaceholder(
            StreamHost host, SubscriptionFilter group, EventLoop loop, BooleanSupplier draining) {
        this.host = host;
        this.loop = loop;
        this.draining = draining;
        this.member = admit(host, group, false);
    }

    /**
     * Adds a placeholder that stays until it is removed. Any thread.
     *
     * @param stored whether the backlog is stored even if no member has a persistent session
     */
    static Member admit(StreamHost host, SubscriptionFilter group, boolean stored) {
        return host.routes()
                .admit(
                        group,
                        new Recipient.Placeholder(null, "", stored),
                        Grant.of(1, false, false, 0, 0),
                        KeyFilter.of(List.of()),
                        added -> added.group().members().admit(added, Roster.ELSEWHERE));
    }

    static void remove(StreamHost host, Member placeholder) {
        if (host.routes().leave(placeholder)) {
            host.groupEnded(placeholder.group());
        }
    }

    /**
     * Joins the group until it has drained, or is no longer durable. Any thread, once it is bound.
     */
    static void join(
            StreamHost host, SubscriptionFilter group, EventLoop loop, BooleanSupplier draining) {
        loop.execute(new BacklogPlaceholder(host, group, loop, draining)::check);
    }

    private void check() {
        if (isNeeded()) {
            loop.schedule(loop.now() + CHECK_MILLIS, this::check);
        } else {
            // A member that has just left may be returning its deliveries.
            host.afterEachShard(loop, this::leave);
        }
    }

    private void leave() {
        if (isNeeded()) {
            check();
        } else {
            remove(host, member);
        }
    }

    private boolean isNeeded() {
        return host.routes().sources().feeds(member.group().toString())
                && (draining.getAsBoolean() || member.group().pending() > 0);
    }
}
