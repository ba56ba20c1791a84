package io.rotamq.core;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.ThrottledPublishers;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.lifecycle.WaitingSessions;
import io.rotamq.core.store.StoredMessage;

/** Executes the entries of a shard's mailbox. Owned by the shard. */
final class TaskRunner implements Mailbox.Reader {
    private final Shard shard;
    private final ThrottledPublishers throttled;
    private final WaitingSessions waiting;

    TaskRunner(Shard shard, ThrottledPublishers throttled, WaitingSessions waiting) {
        this.shard = shard;
        this.throttled = throttled;
        this.waiting = waiting;
    }

    @Override
    public void read(Object entry) {
        if (entry instanceof Message message) {
            deliverNonShared(message);
            return;
        }
        switch ((Task) entry) {
            case Task.Deliver(var worker, var grant, var message, var epoch, var lock, var ref) ->
                    sessionOf(worker).deliver(worker, grant, message, epoch, lock, ref);
            case Task.Unclaim(var worker, var epoch) -> sessionOf(worker).unclaim(epoch);
            case Task.Enqueue(var group, var message, var ref) -> {
                group.addInTransit(-1);
                groups().enqueue(group, message, ref);
            }
            case Task.Requeue(var group, var messages) -> groups().requeue(group, messages);
            case Task.Drain(var group) -> {
                group.beginDrain();
                groups().drain(group);
            }
            case Task.ResumeDispatch(var group) -> groups().resumeDispatch(group);
            case Task.DispatchTo(var worker) -> {
                worker.beginDrain();
                groups().dispatchTo(worker);
            }
            case Task.Unlock(var lock) -> groups().unlock(lock);
            case Task.AdoptLock(var lock) -> groups().keyLocks().adopt(lock);
            case Task.LockMigrated(var lock) -> groups().keyLocks().migrated(lock);
            case Task.RulesChanged(var worker) -> sessionOf(worker).policyChanged(worker);
            case Task.TakenOver(var holder, var offer) -> holder.offerTaken(offer);
            case Task.ResumePublishers(var backpressure) ->
                    throttled.backpressureReleased(backpressure);
            case Task.Kick(var clientId) -> shard.lifecycle().kick(clientId);
            case Task.Run(var action) -> action.run();
            case Task.BatchCompleted(var batch) -> batch.complete();
            case Task.RecordsSubmitted(var commit) -> commit.complete();
            case Task.Committed(var _) -> committed();
        }
    }

    private void deliverNonShared(Message message) {
        shard.plain().deliver(message);
        // The publisher's commit may be waiting for this shard's delivery records.
        StoredMessage stored = message.stored();
        MessageStore messageStore = shard.storage().messageStore();
        if (stored != null && messageStore != null && stored.expects(shard.index())) {
            messageStore.journal().afterSubmit(stored::shardSubmitted);
        }
    }

    private static Session sessionOf(Worker worker) {
        return (Session) worker.recipient();
    }

    private void committed() {
        waiting.committed();
        shard.storage().messageCommitted();
        ClusterShard cluster = shard.clusterShard();
        if (cluster != null) {
            cluster.confirmed();
        }
    }

    private GroupOwner groups() {
        return shard.groupOwner();
    }
}
