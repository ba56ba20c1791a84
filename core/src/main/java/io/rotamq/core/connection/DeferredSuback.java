package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.loop.Timers.Timer;
import io.rotamq.core.port.Counter;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delays a SUBACK until the registry has its subscriptions, so that a later publish at any node
 * reaches them. After a timeout it is sent anyway. Owned by the client's shard.
 */
final class DeferredSuback {
    private final EventLoop loop;
    private final Runnable reply;
    private @Nullable Timer timer;
    private boolean sent;

    private DeferredSuback(EventLoop loop, Runnable reply) {
        this.loop = loop;
        this.reply = reply;
    }

    static void send(
            EventLoop loop,
            Cluster cluster,
            String clientId,
            List<SubscriptionFilter> granted,
            Runnable reply) {
        DeferredSuback suback = new DeferredSuback(loop, reply);
        if (!cluster.await(clientId, granted, () -> loop.execute(suback::registered))) {
            reply.run();
            return;
        }
        suback.timer =
                loop.schedule(loop.now() + cluster.settings().agreementWait(), suback::timedOut);
    }

    private void registered() {
        if (!sent) {
            sent = true;
            if (timer != null) {
                timer.cancel();
            }
            reply.run();
        }
    }

    private void timedOut() {
        sent = true;
        loop.meter().count(Counter.CLUSTER_SUBACKS_LATE);
        reply.run();
    }
}
