package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.OperationQueue;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.purge.Purges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The dead letters in this node's partitions of one stream, whose requests run one at a time. Owned
 * by the stream's shard.
 */
public final class DeadLetterQueues {
    private final String stream;
    private final DeadLetterQueue.Groups groups;
    private final Purges purges;
    private final EventLoop loop;
    private final OperationQueue operations;
    private final Map<Partition, DeadLetterQueue> queues = new HashMap<>();
    private boolean checking;

    public DeadLetterQueues(
            String stream, EventLoop loop, DeadLetterQueue.Groups groups, Purges purges) {
        this.purges = purges;
        this.stream = stream;
        this.groups = groups;
        this.loop = loop;
        this.operations = new OperationQueue(loop);
    }

    public void remove(Partition partition) {
        queues.remove(partition);
    }

    /** Any thread. */
    public void handle(
            Partition partition, DeadLetterRequest request, Callback<DeadLetterReply> then) {
        loop.execute(() -> {
            long askedAt = loop.now();
            operations.submit(
                    done -> {
                        if (partition.isClosed()) {
                            done.failed(StreamException.leaderChanged(partition.index()));
                        } else {
                            of(partition).handle(request, askedAt, done);
                        }
                    },
                    then);
        });
    }

    /** Lets the queues look at what retention is about to remove, unless they are doing so. */
    public void beforeRetention(
            Supplier<List<Partition>> partitions, StreamDefinition definition, Runnable then) {
        if (checking) {
            return;
        }
        checking = true;
        Runnable checked =
                () -> {
                    checking = false;
                    then.run();
                };
        operations.<List<Boolean>>submit(
                done ->
                        Callback.all(
                                partitions.get(),
                                (each, one) -> of(each).beforeRetention(definition, one),
                                done),
                Callback.of(_ -> checked.run(), _ -> checked.run()));
    }

    /** Every letter before this offset has been redriven or discarded. */
    public long firstUndecided(Partition partition) {
        return of(partition).firstUndecided();
    }

    private DeadLetterQueue of(Partition partition) {
        return queues.computeIfAbsent(
                partition, _ -> new DeadLetterQueue(stream, partition, loop, groups, purges));
    }
}
