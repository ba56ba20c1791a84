package io.rotamq.server.monitoring.explain;

import io.rotamq.api.ApiException;
import io.rotamq.api.Futures;
import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import io.rotamq.core.admin.explain.Exclusion;
import io.rotamq.core.admin.explain.Explainer;
import io.rotamq.core.admin.explain.GroupExplainer;
import io.rotamq.core.admin.explain.GroupExplanation;
import io.rotamq.core.admin.explain.SessionExplanation;
import io.rotamq.core.durablegroup.DispatchPreview;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Runs each part of an explanation on the shard that owns its state. Blocks the calling thread. */
final class NodeExplainer {
    private static final int MAX_GROUPS = 100;

    private final Node node;

    NodeExplainer(Node node) {
        this.node = node;
    }

    NodeExplanation explain(ExplainQuery query) throws ApiException {
        String publisherId = Objects.requireNonNullElse(query.publisher(), "");
        Optional<Found<Publisher>> source =
                find(shard -> Optional.ofNullable(shard.publisher(publisherId)));
        Message message =
                new Message(
                        query.publish(),
                        source.map(Found::value).orElseGet(() -> new Publisher(publisherId)),
                        0,
                        0);
        Optional<Exclusion> refusal =
                Futures.await(
                        on(
                                source.map(Found::shard).orElse(0),
                                shard -> Optional.ofNullable(shard.refusal(message))));
        String client = query.client();
        SessionExplanation session =
                client == null
                        ? null
                        : find(shard -> Optional.ofNullable(shard.session(client, message)))
                                .map(Found::value)
                                .orElse(null);

        GroupExplainer explainer = new GroupExplainer(message, client);
        Catalog catalog = node.streams().catalog();
        List<StreamDefinition> captures = catalog.allCapturing(message.topic());
        List<GroupExplanation> groups = new ArrayList<>();
        for (StreamDefinition stream : captures) {
            groups.addAll(durable(stream, message, explainer));
        }
        Set<String> durable = durableNames(catalog);
        List<Group> matching =
                Futures.await(on(0, shard -> shard.groups(message.topic()))).stream()
                        .filter(group ->
                                !durable.contains(group.toString()) && explainer.concerns(group))
                        .sorted(Comparator.comparing(Group::toString))
                        .toList();

        for (var answer :
                matching.stream()
                        .limit(MAX_GROUPS)
                        .map(group -> on(group.owner(), _ -> explainer.live(group)))
                        .toList()) {
            groups.add(Futures.await(answer));
        }
        List<GroupExplanation.Placement> stored =
                captures.stream().map(stream -> placement(stream, message)).toList();
        return new NodeExplanation(
                source.isPresent(),
                refusal.orElse(null),
                session,
                groups,
                Math.max(0, matching.size() - MAX_GROUPS),
                client == null ? subscribers(message) : null,
                stored.isEmpty() ? null : stored.getFirst(),
                stored.size() > 1 ? stored : null);
    }

    /** No live message goes to the workers under any filter that a durable group has or had. */
    private static Set<String> durableNames(Catalog catalog) {
        Set<String> names = new HashSet<>();
        for (StreamDefinition stream : catalog.streams()) {
            for (GroupDefinition group : stream.groups()) {
                names.add(group.group().toString());
                group.otherNames().forEach(each -> names.add(each.toString()));
            }
        }
        return names;
    }

    private NodeExplanation.Subscribers subscribers(Message message) throws ApiException {
        List<String> clients = new ArrayList<>();
        for (int shard = 0; shard < node.shards(); shard++) {
            clients.addAll(Futures.await(on(shard, each -> each.subscribers(message))));
        }
        return new NodeExplanation.Subscribers(
                clients.size(),
                clients.stream().sorted().limit(NodeExplanation.MAX_SUBSCRIBERS).toList());
    }

    private static GroupExplanation.Placement placement(StreamDefinition stream, Message message) {
        String key = new RoutingKeys(stream.key()).keyOf(message);
        return new GroupExplanation.Placement(
                key, stream.name(), Stream.partitionOf(key, stream.partitions()));
    }

    /** All that match, since only the client's node knows which of them it consumes. */
    private List<GroupExplanation> durable(
            StreamDefinition stream, Message message, GroupExplainer explainer)
            throws ApiException {
        String key = new RoutingKeys(stream.key()).keyOf(message);
        GroupDefinition coming = node.streams().catalog().reservedStreams().get(stream.name());
        if (coming != null) {
            return List.of(explainer.changing(stream, coming, key));
        }
        List<DispatchPreview> previews =
                Futures.call(then -> node.streams().preview(stream, key, then));
        return stream.groups().stream()
                .filter(each -> each.change() == null && each.filter().matches(message.topic()))
                .map(each -> explainer.durable(stream, each, key, previews))
                .toList();
    }

    private record Found<T>(int shard, T value) {}

    private <T> Optional<Found<T>> find(Function<Explainer, Optional<T>> lookup)
            throws ApiException {
        var answers =
                IntStream.range(0, node.shards()).mapToObj(shard -> on(shard, lookup)).toList();
        for (int shard = 0; shard < answers.size(); shard++) {
            Optional<T> answer = Futures.await(answers.get(shard));
            if (answer.isPresent()) {
                return Optional.of(new Found<>(shard, answer.get()));
            }
        }
        return Optional.empty();
    }

    private <T> CompletableFuture<T> on(int index, Function<Explainer, T> task) {
        Shard shard = node.shard(index);
        return CompletableFuture.supplyAsync(() -> task.apply(shard.explainer()), shard::execute);
    }
}
