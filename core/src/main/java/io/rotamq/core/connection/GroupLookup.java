package io.rotamq.core.connection;

import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the SUBSCRIBE by which a worker finds a durable group by its share name, and a worker
 * learns its backlog. It makes no subscription. Used on the client's shard.
 *
 * <p>So workers need no admin port, and at another broker the request is a harmless subscription.
 */
final class GroupLookup {
    private static final String FILTER = "$SYS/group";
    private static final String PROPERTY = "rotamq-find-group";
    private static final String PAUSED = "rotamq-paused";
    private static final int MAX_NAMED_GROUPS = 5;
    private static final int MAX_QUOTED_LENGTH = 100;

    private final Streams streams;
    private final int packetId;
    private final List<UserProperty> requested;
    private final String name;

    private record Found(StreamDefinition stream, GroupDefinition group) {}

    private GroupLookup(Streams streams, Subscribe subscribe, String name) {
        this.streams = streams;
        this.packetId = subscribe.packetId();
        this.requested = subscribe.userProperties();
        this.name = name;
    }

    /** Null for any other SUBSCRIBE. */
    static @Nullable GroupLookup of(Subscribe subscribe, Streams streams) {
        if (subscribe.requests().size() != 1
                || !subscribe.requests().getFirst().filter().equals(FILTER)) {
            return null;
        }
        return subscribe.userProperties().stream()
                .filter(each -> each.name().equals(PROPERTY))
                .findFirst()
                .map(each -> new GroupLookup(streams, subscribe, each.value()))
                .orElse(null);
    }

    /** What the client needs access for: a SUBSCRIBE to every group of that name. */
    Subscribe joining() {
        List<SubscribeRequest> requests = new ArrayList<>();
        for (Found each : named()) {
            requests.add(new SubscribeRequest(each.group.group().toString(), 1, false, false, 0));
        }
        return new Subscribe(packetId, 0, requests, List.of());
    }

    /**
     * The operator learns the filters that are refused, although the client does not.
     *
     * @return the answer if the authorization service has failed, so that the client tries again
     */
    @Nullable Suback reportRefusals(ConnectionState peer, Meter meter) {
        Map<String, ClientAccess.Refusal> refusals = new LinkedHashMap<>();
        for (Found each : named()) {
            var refusal = refusalToJoin(peer, each);
            if (refusal == null) {
                return null;
            }
            refusals.put(each.group.group().toString(), refusal);
        }
        Suback outage = null;
        for (var each : refusals.entrySet()) {
            ClientAccess.Refusal refusal = each.getValue();
            String detail = refusal.reason() + ": " + each.getKey();
            meter.refuse(Operation.SUBSCRIBE, refusal.code(), peer.identity, detail);
            outage = refusal.outage() ? notFound(refusal.code(), refusal.reason()) : outage;
        }
        return outage;
    }

    /**
     * @param then called once, on any thread
     */
    void answer(ConnectionState peer, Consumer<Suback> then) {
        List<Found> named = named();
        List<Found> allowed =
                named.stream().filter(each -> refusalToJoin(peer, each) == null).toList();
        if (allowed.size() != 1) {
            then.accept(refusal(named.isEmpty(), allowed));
            return;
        }
        notePause(peer, allowed.getFirst());
        Found found = allowed.getFirst();
        peer.foundGroup = found.group.group();
        // The backlog of a changing group is in two streams, so its own does not say if it is
        // empty.
        if (peer.session().subscription(found.group.group()) == null
                || found.group.change() != null) {
            then.accept(success(found, -1));
            return;
        }
        // First, since an import that ends later has moved jobs that the status may not count.
        boolean imported = streams.imports().progress(found.group).isDone();
        try {
            streams.status(
                    found.stream.name(),
                    Callback.of(
                            status ->
                                    then.accept(
                                            success(found, imported ? backlog(status, found) : -1)),
                            _ -> then.accept(success(found, -1))));
        } catch (StreamException deleted) {
            then.accept(success(found, -1));
        }
    }

    private static ClientAccess.@Nullable Refusal refusalToJoin(ConnectionState peer, Found found) {
        return peer.access.refusal(
                new AccessRequest.Subscribing(found.group.group(), 1, true), peer.session());
    }

    /** A worker that may join the group can say why it takes no jobs. */
    private void notePause(ConnectionState peer, Found found) {
        for (UserProperty each : requested) {
            if (each.name().equals(PAUSED)) {
                streams.pausedWorkers()
                        .report(
                                peer.session(),
                                found.group.group().toString(),
                                ErrorText.of(each.value()));
            }
        }
    }

    private List<Found> named() {
        List<Found> found = new ArrayList<>();
        for (StreamDefinition stream : streams.catalog().streams()) {
            for (GroupDefinition each : stream.groups()) {
                if (each.share().equals(name)
                        || each.group().toString().equals(name)
                        || each.otherNames().stream()
                                .anyMatch(other -> other.toString().equals(name))) {
                    found.add(new Found(stream, each));
                }
            }
        }
        return found;
    }

    /** Negative unless the leaders of all partitions have answered. */
    private static long backlog(StreamStatus status, Found found) {
        for (GroupStatus each : status.groups()) {
            if (each.definition().id() == found.group.id()
                    && each.definition().change() == null
                    && each.partitions().size() == status.definition().partitions()
                    && status.unavailablePartitions().isEmpty()) {
                return each.lag() + status.gate().getOrDefault(GateFigure.PARKED_MESSAGES, 0L);
            }
        }
        return -1;
    }

    private Suback success(Found found, long backlog) {
        List<UserProperty> properties = new ArrayList<>();
        properties.add(new UserProperty(PROPERTY, "found"));
        properties.add(new UserProperty("group", found.group.group().toString()));
        if (backlog >= 0) {
            properties.add(new UserProperty("group-backlog", Long.toString(backlog)));
        }
        return new Suback(packetId, List.of(ReasonCode.SUCCESS), new Details(null, properties));
    }

    private Suback refusal(boolean unknown, List<Found> allowed) {
        ReasonCode code = ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        String reason;
        if (unknown) {
            reason =
                    "there is no durable group %s; rotamq groups lists them, and rotamq groups create makes one"
                            .formatted(quoted(name));
        } else if (allowed.isEmpty()) {
            code = ReasonCode.NOT_AUTHORIZED;
            reason = "this client may not subscribe to the group " + quoted(name);
        } else {
            List<String> some =
                    allowed.stream()
                            .map(each -> quoted(each.group.group().toString()))
                            .sorted()
                            .limit(MAX_NAMED_GROUPS)
                            .toList();
            reason =
                    "%d durable groups are named %s; give one of their filters, such as %s"
                            .formatted(allowed.size(), quoted(name), String.join(" or ", some));
        }
        return notFound(code, reason);
    }

    private Suback notFound(ReasonCode code, String reason) {
        return new Suback(
                packetId,
                List.of(code),
                new Details(reason, List.of(new UserProperty(PROPERTY, "not-found"))));
    }

    private static String quoted(String text) {
        return text.codePointCount(0, text.length()) <= MAX_QUOTED_LENGTH
                ? "'" + text + "'"
                : "'" + text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_LENGTH)) + "…'";
    }
}
