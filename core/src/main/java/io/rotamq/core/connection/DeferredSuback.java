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
 * reaches them, and until any race for a group is decided. After a timeout it is sent anyway. Owned
 * by the client's shard.
 */
final class DeferredSuback {
    private final EventLoop loop;
    private final Runnable reply;
    private final Runnable lateReply;
    private @Nullable Timer timer;
    private boolean sent;

    private DeferredSuback(EventLoop loop, Runnable reply, Runnable lateReply) {
        this.loop = loop;
        this.reply = reply;
        this.lateReply = lateReply;
    }

    static void send(
            EventLoop loop,
            Cluster cluster,
            String clientId,
            List<SubscriptionFilter> granted,
            AdmissionRace race,
            Runnable reply) {
        DeferredSuback last = new DeferredSuback(loop, reply, reply);
        if (race.isEmpty()) {
            last.await(cluster, clientId, granted);
            return;
        }
        // The winner's record is written a second time, as confirmed.
        Runnable settle = () -> race.settle(cluster, () -> last.await(cluster, clientId, granted));
        Runnable giveUp =
                () -> {
                    race.giveUp();
                    reply.run();
                };
        new DeferredSuback(loop, settle, giveUp).await(cluster, clientId, granted);
    }

    private void await(Cluster cluster, String clientId, List<SubscriptionFilter> granted) {
        if (cluster.await(clientId, granted, () -> loop.execute(this::registered))) {
            timer = loop.schedule(loop.now() + cluster.settings().agreementWait(), this::timedOut);
        } else {
            reply.run();
        }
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
        lateReply.run();
    }
}
