package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delays a SUBACK or UNSUBACK until every node has applied the change, so that it holds for a later
 * publish or join at any node. After a timeout it is sent anyway. Owned by the client's shard.
 */
final class DeferredAck {
    private final EventLoop loop;
    private final Cluster cluster;
    private final String clientId;
    private final List<SubscriptionFilter> filters;
    private final Runnable reply;

    /** Null for an UNSUBACK. */
    private @Nullable AdmissionRace race;

    private @Nullable Timer timer;
    private boolean sent;

    DeferredAck(
            EventLoop loop,
            Cluster cluster,
            String clientId,
            List<SubscriptionFilter> filters,
            Runnable reply) {
        this.loop = loop;
        this.cluster = cluster;
        this.clientId = clientId;
        this.filters = filters;
        this.reply = reply;
    }

    /** Also waits until any race for a group is decided. */
    void subscribed(AdmissionRace joins) {
        race = joins;
        awaitRegistry(joins.isEmpty() ? this::awaitNodes : () -> settle(joins));
    }

    void unsubscribed() {
        awaitRegistry(this::awaitNodes);
    }

    /** The race has a time limit of its own. The winner's record is written again, as confirmed. */
    private void settle(AdmissionRace joins) {
        stopTimer();
        joins.settle(cluster, () -> awaitRegistry(this::awaitNodes));
    }

    private void awaitRegistry(Runnable next) {
        if (cluster.await(clientId, filters, () -> resume(next))) {
            startTimer();
        } else {
            next.run();
        }
    }

    private void awaitNodes() {
        long revision = cluster.revisionOf(clientId, filters);
        if (filters.isEmpty() || cluster.barrier().isReached(revision)) {
            send(true);
            return;
        }
        startTimer();
        cluster.barrier().await(revision, deadline(), everywhere -> resume(() -> send(everywhere)));
    }

    /** Any thread. */
    private void resume(Runnable next) {
        loop.execute(() -> {
            if (!sent) {
                next.run();
            }
        });
    }

    private long deadline() {
        return loop.now() + cluster.settings().agreementWait();
    }

    private void startTimer() {
        if (timer == null) {
            timer = loop.schedule(deadline(), this::timedOut);
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void timedOut() {
        timer = null;
        if (race != null) {
            race.giveUp();
        }
        send(false);
    }

    private void send(boolean everywhere) {
        sent = true;
        stopTimer();
        if (!everywhere && race != null) {
            loop.meter().count(Counter.CLUSTER_SUBACKS_LATE);
        }
        reply.run();
    }
}
