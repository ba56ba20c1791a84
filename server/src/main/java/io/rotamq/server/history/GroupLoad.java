package io.rotamq.server.history;

import io.rotamq.core.Node;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.model.SubscriptionStatus;
import io.rotamq.mqtt.Internal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Reads this node's part of the backlog of every group, plain or durable. Any thread. */
@Internal
public final class GroupLoad {
    /** Shorter than a peer's wait, so that a node with a busy shard still reports its health. */
    private static final long TIMEOUT_MILLIS = 1_000;

    private final Node node;

    /** The latest answer, which stands in while the streams give none. */
    private volatile List<StreamStatus> streams = List.of();

    /** Identifies a group. */
    record Name(String share, String filter) {}

    /**
     * A group on this node.
     *
     * @param backlog includes the lag of a durable group
     * @param delivered since the group appeared on this node
     */
    record Figures(long backlog, long delivered) {}

    public GroupLoad(Node node) {
        this.node = node;
    }

    /** The number of groups, including durable ones without members. */
    public long count() {
        return node.groups()
                + node.streams().catalog().streams().stream()
                        .flatMap(stream -> stream.subscriptions().stream())
                        .filter(each -> node.group(each.share(), each.filter()) == null)
                        .count();
    }

    /** The sum of all backlogs and lags. */
    public long backlog() {
        LongAdder sum = new LongAdder();
        node.forEachGroup(group -> sum.add(group.pending()));
        subscriptions().forEach(each -> sum.add(each.lag()));
        return sum.sum();
    }

    Map<Name, Figures> read() {
        Map<Name, Figures> groups = new HashMap<>();
        node.forEachGroup(
                group ->
                        groups.put(
                                new Name(group.shareName(), group.filter().toString()),
                                new Figures(group.pending(), group.totals().delivered())));
        for (SubscriptionStatus each : subscriptions()) {
            groups.merge(
                    new Name(each.definition().share(), each.definition().filter().toString()),
                    new Figures(each.lag(), 0),
                    (plain, lag) -> new Figures(plain.backlog + lag.backlog, plain.delivered));
        }
        return groups;
    }

    private List<SubscriptionStatus> subscriptions() {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        node.streams()
                .localStatus(
                        new Callback<>() {
                            @Override
                            public void done(List<StreamStatus> result) {
                                streams = result;
                                answered.complete(true);
                            }

                            @Override
                            public void failed(StreamException problem) {
                                answered.complete(false);
                            }
                        });
        answered.completeOnTimeout(false, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        return streams.stream().flatMap(stream -> stream.subscriptions().stream()).toList();
    }
}
