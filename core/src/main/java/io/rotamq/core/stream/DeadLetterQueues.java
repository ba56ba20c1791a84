package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.stream.deadletter.DeadLetterQueue;
import io.rotamq.core.stream.deadletter.DeadLetterReply;
import io.rotamq.core.stream.deadletter.DeadLetterRequest;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Retention;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The dead letters in this node's partitions of one stream, whose requests run one at a time. Owned
 * by the stream's shard.
 */
final class DeadLetterQueues {
    private final String stream;
    private final StreamShard home;
    private final EventLoop loop;
    private final OperationQueue operations;
    private final Map<Partition, DeadLetterQueue> queues = new HashMap<>();
    private boolean checking;

    DeadLetterQueues(String stream, StreamShard home) {
        this.stream = stream;
        this.home = home;
        this.loop = home.loop();
        this.operations = new OperationQueue(loop);
    }

    void remove(Partition partition) {
        queues.remove(partition);
    }

    /** Any thread. */
    void handle(Partition partition, DeadLetterRequest request, Callback<DeadLetterReply> then) {
        loop.execute(
                () -> {
                    long askedAt = loop.now();
                    operations.submit(
                            done -> {
                                if (partition.isClosed()) {
                                    done.failed(OwnedPartitions.leaderChanged(partition.index()));
                                } else {
                                    of(partition).handle(request, askedAt, done);
                                }
                            },
                            then);
                });
    }

    /** Redrives a group's dead letters in these partitions, which share the limit. */
    void redrive(String group, List<Partition> chosen, int limit, Callback<Redrive.Result> then) {
        if (chosen.isEmpty()) {
            then.done(Redrive.Result.NONE);
            return;
        }
        handle(
                chosen.getFirst(),
                new DeadLetterRequest(DeadLetterRequest.Action.REDRIVE, group, List.of(), 0, limit),
                then.after(
                        reply -> {
                            Redrive.Result own = Redrive.Result.of(reply, group);
                            redrive(
                                    group,
                                    chosen.subList(1, chosen.size()),
                                    limit - reply.decided().size(),
                                    then.after(rest -> then.done(rest.plus(own))));
                        }));
    }

    /** Lets the queues look at what retention is about to remove, unless they are doing so. */
    void beforeRetention(Supplier<List<Partition>> partitions, Retention limits, Runnable then) {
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
                                (each, one) -> of(each).beforeRetention(limits, one),
                                done),
                Callback.of(_ -> checked.run(), _ -> checked.run()));
    }

    private DeadLetterQueue of(Partition partition) {
        return queues.computeIfAbsent(
                partition,
                _ ->
                        new DeadLetterQueue(
                                stream,
                                partition,
                                loop,
                                new Redrive(home.streams(), loop.index())));
    }
}
