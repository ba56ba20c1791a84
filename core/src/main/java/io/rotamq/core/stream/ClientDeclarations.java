package io.rotamq.core.stream;

import io.rotamq.core.plaingroup.choice.ChoiceRequest;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stream for each durable group that one SUBSCRIBE declares, and stores the group. Used
 * on the client's shard.
 */
final class ClientDeclarations {
    private final Streams streams;
    private final int shard;
    private final ChoiceRequest request;
    private int uncommitted;

    /** The declarations that failed; admitting them again gives the reason. */
    private final Map<SubscriptionFilter, StreamException> failures = new HashMap<>();

    private @Nullable Consumer<Boolean> waiting;

    ClientDeclarations(Streams streams, int shard, ChoiceRequest request) {
        this.streams = streams;
        this.shard = shard;
        this.request = request;
    }

    void afterCommit(Consumer<Boolean> then) {
        if (uncommitted == 0) {
            then.accept(failures.isEmpty());
        } else {
            waiting = then;
        }
    }

    boolean isPending() {
        return uncommitted > 0;
    }

    /**
     * @param text where the group starts, as the client has written it
     */
    void declare(SubscriptionFilter group, GroupType type, @Nullable String text)
            throws StreamException {
        Position start =
                text == null
                        ? Position.EARLIEST
                        : Position.parse(text)
                                .orElseThrow(() ->
                                        StreamException.invalid(
                                                "start must be " + Position.ALLOWED));
        GroupDefinition declared =
                new GroupDefinition(
                        0,
                        String.valueOf(group.shareName()),
                        group.filter(),
                        type,
                        start,
                        GroupOptions.DURABLE,
                        false);
        store(
                group,
                catalog ->
                        catalog.serving(group).isPresent()
                                ? catalog
                                : catalog.with(streamToDeclareIn(catalog, group).with(declared)));
    }

    void store(SubscriptionFilter group, Streams.Change change) throws StreamException {
        StreamException earlier = failures.get(group);
        if (earlier != null) {
            throw earlier;
        }
        EventLoop loop = streams.host().loop(shard);
        streams.change(
                change,
                Callback.of(
                        _ -> loop.execute(this::committed),
                        problem ->
                                loop.execute(() -> {
                                    failures.put(group, problem);
                                    committed();
                                })));
        uncommitted++;
    }

    private void committed() {
        Consumer<Boolean> then = waiting;
        if (--uncommitted == 0 && then != null) {
            waiting = null;
            then.accept(failures.isEmpty());
        }
    }

    /** The group's own stream, or else the one that comes nearest to the request. */
    Optional<StreamDefinition> likeliestStream(SubscriptionFilter group) {
        Catalog catalog = streams.catalog();
        Optional<StreamDefinition> serving = catalog.serving(group);
        // The broker's own stream for dead letters takes no declarations.
        return serving.isPresent() || DefaultDeadLetters.isAllOf(catalog)
                ? serving
                : catalog.allCovering(group.filter()).stream()
                        .max(
                                Comparator.comparing(StreamDefinition::clientSubscriptions)
                                        .thenComparing(this::hasAskedKey));
    }

    private StreamDefinition streamToDeclareIn(Catalog catalog, SubscriptionFilter group)
            throws StreamException {
        List<StreamDefinition> covering = catalog.allCovering(group.filter());
        if (covering.isEmpty()) {
            throw StreamException.notFound("no stream captures all topics of this filter");
        }
        List<StreamDefinition> fitting =
                covering.stream()
                        .filter(each -> each.clientSubscriptions() && hasAskedKey(each))
                        .toList();
        if (fitting.isEmpty()) {
            throw StreamException.conflict(
                    "stream %s does not let clients create durable groups (client-subscriptions)"
                            .formatted(covering.getFirst().name()));
        }
        if (fitting.size() > 1) {
            throw StreamException.conflict(
                    "the streams %s fit this request; give a subscription-key that only one has, or create the group with rotamq groups create --stream NAME"
                            .formatted(
                                    String.join(
                                            " and ",
                                            fitting.stream()
                                                    .map(StreamDefinition::name)
                                                    .toList())));
        }
        return fitting.getFirst();
    }

    private boolean hasAskedKey(StreamDefinition stream) {
        return !(request instanceof ChoiceRequest.Asked(var _, var key))
                || key == null
                || key.equals(stream.key());
    }

    void checkKey(StreamDefinition stream) throws StreamException {
        if (!hasAskedKey(stream)) {
            throw StreamException.conflict(
                    "the key of stream %s is %s"
                            .formatted(stream.name(), RoutingKeyText.of(stream.key())));
        }
    }
}
