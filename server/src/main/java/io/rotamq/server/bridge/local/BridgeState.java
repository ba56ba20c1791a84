package io.rotamq.server.bridge.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.client.BridgeSessions;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.server.config.bridge.TopicMapping;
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
 * @param outbound the mappings that queued messages may need, though no longer configured
 * @param inbound the mappings that the remote session is subscribed to
 */
public record BridgeState(
        long id,
        boolean paused,
        boolean connected,
        Set<TopicMapping> outbound,
        Set<TopicMapping> inbound) {

    public static final BridgeState NEW = new BridgeState(0, false, false, Set.of(), Set.of());

    public BridgeState {
        outbound = Set.copyOf(outbound);
        inbound = Set.copyOf(inbound);
    }

    public BridgeState withIdentity(long nextId, boolean nextPaused) {
        return new BridgeState(nextId, nextPaused, connected, outbound, inbound);
    }

    public BridgeState withOutbound(Collection<TopicMapping> mappings) {
        return new BridgeState(id, paused, connected, Set.copyOf(mappings), inbound);
    }

    /** After a connection has settled its subscriptions. */
    public BridgeState withInbound(Set<TopicMapping> mappings) {
        return new BridgeState(id, paused, true, outbound, mappings);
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
        outbound.forEach(each -> parts.add("out/" + encode(each)));
        inbound.forEach(each -> parts.add("in/" + encode(each)));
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
                mappings(below("out/", parts)),
                mappings(below("in/", parts)));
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
                .map(field -> URLEncoder.encode(field.toString(), UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/"));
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
