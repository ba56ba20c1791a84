package io.rotamq.bridge.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.bridge.TopicMapping;
import io.rotamq.core.connection.access.BridgeSessions;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a bridge remembers besides its queue. It is kept as subscriptions of the bridge's session,
 * and so is stored, replicated, moved and backed up with the queue.
 *
 * @param id random; 0 in a new session
 * @param connected whether the bridge has ever been connected
 * @param sessionSince when the remote session began, in milliseconds since 1970; 0 if unknown
 * @param outbound the mappings that queued messages may need, though no longer configured
 * @param inbound the mappings that the remote session is subscribed to
 * @param deletions the topics whose retained message was deleted at QoS 0, and may remain there
 * @param changes the two-way topics that were changed here at QoS 0, and perhaps not there yet
 */
public record BridgeState(
        long id,
        boolean paused,
        boolean connected,
        long sessionSince,
        Set<TopicMapping> outbound,
        Set<TopicMapping> inbound,
        Set<TopicName> deletions,
        Set<TopicName> changes) {

    public static final BridgeState NEW =
            new BridgeState(0, false, false, 0, Set.of(), Set.of(), Set.of(), Set.of());

    /** Each is a subscription, and in a cluster a key in etcd. */
    private static final int MAX_TOPICS = 1_000;

    public BridgeState {
        outbound = Set.copyOf(outbound);
        inbound = Set.copyOf(inbound);
        deletions = Set.copyOf(deletions);
        changes = Set.copyOf(changes);
    }

    public BridgeState withIdentity(long nextId, boolean nextPaused) {
        return new BridgeState(
                nextId, nextPaused, connected, sessionSince, outbound, inbound, deletions, changes);
    }

    public BridgeState withOutbound(Collection<TopicMapping> mappings) {
        return new BridgeState(
                id,
                paused,
                connected,
                sessionSince,
                Set.copyOf(mappings),
                inbound,
                deletions,
                changes);
    }

    /** After a connection has settled its subscriptions. */
    public BridgeState withInbound(Set<TopicMapping> mappings) {
        return new BridgeState(
                id, paused, true, sessionSince, outbound, mappings, deletions, changes);
    }

    public BridgeState withUnsent(Collection<TopicName> deleted, Collection<TopicName> changed) {
        return new BridgeState(
                id,
                paused,
                connected,
                sessionSince,
                outbound,
                inbound,
                limited(deleted),
                limited(changed));
    }

    private static Set<TopicName> limited(Collection<TopicName> topics) {
        return topics.stream().limit(MAX_TOPICS).collect(Collectors.toSet());
    }

    public BridgeState withSessionSince(long millis) {
        return new BridgeState(
                id, paused, connected, millis, outbound, inbound, deletions, changes);
    }

    Set<String> filters(String name) {
        Stream.Builder<String> parts =
                Stream.<String>builder().add("id/" + HexFormat.of().toHexDigits(id));
        if (paused) {
            parts.add("paused");
        }
        if (connected) {
            parts.add("connected");
        }
        if (sessionSince != 0) {
            parts.add("since/" + sessionSince);
        }
        outbound.forEach(each -> parts.add("out/" + encode(each)));
        inbound.forEach(each -> parts.add("in/" + encode(each)));
        deletions.forEach(each -> parts.add("deleted/" + escape(each)));
        changes.forEach(each -> parts.add("changed/" + escape(each)));
        return parts.build().map(part -> prefix(name) + part).collect(Collectors.toSet());
    }

    /** Ignores what a later release may have added. */
    static BridgeState of(String name, Collection<String> filters) {
        Set<String> parts =
                filters.stream()
                        .filter(each -> each.startsWith(prefix(name)))
                        .map(each -> each.substring(prefix(name).length()))
                        .collect(Collectors.toSet());
        return new BridgeState(
                below("id/", parts)
                        .filter(each -> each.matches("[0-9a-f]{16}"))
                        .mapToLong(HexFormat::fromHexDigitsToLong)
                        .findAny()
                        .orElse(0),
                parts.contains("paused"),
                parts.contains("connected"),
                below("since/", parts)
                        .filter(each -> each.matches("[0-9]{1,18}"))
                        .mapToLong(Long::parseLong)
                        .findAny()
                        .orElse(0),
                mappings(below("out/", parts)),
                mappings(below("in/", parts)),
                topics(below("deleted/", parts)),
                topics(below("changed/", parts)));
    }

    private static Set<TopicName> topics(Stream<String> escaped) {
        return escaped.map(each -> TopicName.parse(URLDecoder.decode(each, UTF_8).getBytes(UTF_8)))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static String prefix(String name) {
        return BridgeSessions.STATE_PREFIX + name + "/";
    }

    private static Stream<String> below(String level, Set<String> parts) {
        return parts.stream()
                .filter(each -> each.startsWith(level))
                .map(each -> each.substring(level.length()));
    }

    private static Set<TopicMapping> mappings(Stream<String> encoded) {
        return encoded.map(BridgeState::decode)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static String encode(TopicMapping mapping) {
        return Stream.of(
                        mapping.direction().name(),
                        mapping.qos(),
                        mapping.local().prefix(),
                        mapping.local().filter(),
                        mapping.remote().prefix(),
                        mapping.remote().filter(),
                        Objects.requireNonNullElse(mapping.share(), ""))
                .map(BridgeState::escape)
                .collect(Collectors.joining("/"));
    }

    private static String escape(Object field) {
        return URLEncoder.encode(field.toString(), UTF_8).replace("+", "%20");
    }

    private static @Nullable TopicMapping decode(String text) {
        if (!text.matches("(OUT|IN|BOTH)/[01](/[^/]*+){5}")) {
            return null;
        }
        List<String> fields =
                Stream.of(text.split("/", -1)).map(each -> URLDecoder.decode(each, UTF_8)).toList();
        TopicFilter local = TopicFilter.parse(fields.get(3));
        TopicFilter remote = TopicFilter.parse(fields.get(5));
        return local == null || remote == null
                ? null
                : new TopicMapping(
                        TopicMapping.Direction.valueOf(fields.get(0)),
                        Integer.parseInt(fields.get(1)),
                        new TopicMapping.Side(fields.get(2), local),
                        new TopicMapping.Side(fields.get(4), remote),
                        fields.get(6).isEmpty() ? null : fields.get(6));
    }
}
