package io.rotamq.core;

import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.store.recovery.BacklogRecovery;
import io.rotamq.core.stream.StreamHost;
import io.rotamq.core.stream.delay.DelayedSink;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.function.Consumer;

/**
 * Routes the calls of node-wide components (cluster, streams, recovery, rules) to the shard that
 * owns their target. Any thread, so every call goes through a mailbox.
 */
final class NodePort implements LocalNode, StreamHost, BacklogRecovery.GroupMailboxes {
    private final SharedState shared;
    private final Shard[] shards;

    /**
     * @param shards filled in by the node, before any call that reaches a shard
     */
    NodePort(SharedState shared, Shard[] shards) {
        this.shared = shared;
        this.shards = shards;
    }

    @Override
    public int shards() {
        return shards.length;
    }

    @Override
    public void execute(int shard, Runnable action) {
        shards[shard].execute(action);
    }

    @Override
    public Routes routes() {
        return shared.routes();
    }

    @Override
    public void requestDispatch(Group group) {
        if (group.requestDrain()) {
            shards[group.owner()].post(new Task.Drain(group));
        }
    }

    @Override
    public void requestDispatch(Worker worker) {
        if (!worker.group().hasAffinity()) {
            requestDispatch(worker.group());
        } else if (worker.requestDrain()) {
            shards[worker.group().owner()].post(new Task.DispatchTo(worker));
        }
    }

    @Override
    public void groupEnded(Group group) {
        shards[group.owner()].post(new Task.Drain(group));
    }

    @Override
    public RetainedStore retained() {
        return shared.retained();
    }

    @Override
    public int shardOf(String clientId) {
        return shared.directory().shardOf(clientId);
    }

    @Override
    public void post(Group group, Consumer<GroupOwner> task) {
        Shard owner = shards[group.owner()];
        owner.execute(() -> task.accept(owner.groupOwner()));
    }

    @Override
    public EventLoop loop(int shard) {
        return shards[shard].loop();
    }

    @Override
    public void becameDurable(SubscriptionFilter filter) {
        Group group = routes().group(filter);
        if (group == null || shared.ports().authorizer().allowsEverything()) {
            return;
        }
        Roster roster = group.roster();
        for (int i = 0; i < roster.size(); i++) {
            String clientId = Worker.of(roster.worker(i)).recipient().clientId();
            int shard = shardOf(clientId);
            if (shard >= 0) {
                execute(shard, () -> shards[shard].lifecycle().reauthorize(clientId));
            }
        }
    }

    @Override
    public DeadLetterSink deadLetters(int shard) {
        return shards[shard].deadLetters();
    }

    @Override
    public DelayedSink delayed(int shard) {
        return shards[shard].newDelayedSink();
    }

    /** Lets a group's backlog and offline workers follow its changed rules. */
    void regrouped(Group group, GroupSettings before) {
        if (group.pending() > 0) {
            shards[group.owner()].post(new Task.Drain(group));
        }
        GroupSettings now = group.settings();
        if (before.offlineWorkers() != now.offlineWorkers()
                || !before.get(GroupOption.MAX_INFLIGHT)
                        .equals(now.get(GroupOption.MAX_INFLIGHT))) {
            Roster roster = group.roster();
            for (int i = 0; i < roster.size(); i++) {
                Worker worker = Worker.of(roster.worker(i));
                if (worker.recipient().isLocal()) {
                    shards[worker.recipient().shard()].post(new Task.RulesChanged(worker));
                }
            }
        }
    }
}
