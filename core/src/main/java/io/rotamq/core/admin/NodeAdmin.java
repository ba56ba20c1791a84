package io.rotamq.core.admin;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.SharingPermission;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.lifecycle.SessionDirectory;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An operator's access to one node. Any thread; scans read concurrent structures on the caller's
 * thread, so they never occupy a shard.
 */
public final class NodeAdmin {
    private final SessionDirectory directory;
    private final Routes routes;
    private final RetainedStore retained;
    private final Clock clock;
    private final IntFunction<ShardAdmin> shards;

    public NodeAdmin(
            SessionDirectory directory,
            Routes routes,
            RetainedStore retained,
            Clock clock,
            IntFunction<ShardAdmin> shards) {
        this.directory = directory;
        this.routes = routes;
        this.retained = retained;
        this.clock = clock;
        this.shards = shards;
    }

    public ShardAdmin shard(int index) {
        return shards.apply(index);
    }

    public List<ShardAdmin> shards() {
        return IntStream.range(0, shard(0).shardCount()).mapToObj(shards).toList();
    }

    /** The shard to ask about a client; for an unknown one, a shard that will not find it. */
    public int shardOf(String clientId) {
        return Math.max(0, directory.shardOf(clientId));
    }

    public void forEachClientId(Consumer<String> sink) {
        directory.forEachClientId(sink);
    }

    /** The client identifiers of the bridges' sessions on this node. */
    public Set<String> bridgeSessions() {
        return directory.bridges();
    }

    /** Applies to the next CONNECT and SUBSCRIBE. */
    public void permitSharing(SharingPermission permission) {
        routes.permit(permission);
    }

    /** Sets whether a CONNECT is answered with the advice to use another node. */
    public void refuseClients(boolean on) {
        directory.draining(on);
    }

    /** The unexpired retained messages that match, in no order. */
    public void forEachRetained(TopicFilter filter, Consumer<Message> sink) {
        long now = clock.millis();
        retained.matching(filter)
                .advance(
                        Integer.MAX_VALUE,
                        Integer.MAX_VALUE,
                        message -> {
                            if (!message.isExpired(now)) {
                                sink.accept(message);
                            }
                        });
    }

    public Optional<Message> retained(TopicName topic) {
        List<Message> found = new ArrayList<>(1);
        forEachRetained(Objects.requireNonNull(TopicFilter.parse(topic.toString())), found::add);
        return found.stream().findFirst();
    }

    /** In seconds; null if the message does not expire. */
    public @Nullable Long remainingExpiry(Message message) {
        return message.expires() ? message.remainingExpiry(clock.millis()) : null;
    }

    public void deleteRetained(TopicName topic, Consumer<Outcome> then) {
        shard(0).deleteRetained(topic, () -> retained(topic).isPresent(), then);
    }
}
