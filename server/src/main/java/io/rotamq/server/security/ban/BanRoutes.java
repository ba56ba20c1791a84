package io.rotamq.server.security.ban;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.api.Refusals;
import io.rotamq.api.Route;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.ValueType;
import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.port.Identity;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.admin.resource.SessionReader;
import io.rotamq.server.listener.AddressRange;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.record.AccessRecords;
import io.rotamq.server.security.record.AccessStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adds and lifts bans. */
public final class BanRoutes implements ApiModule {
    private static final String PATH = "/api/v1/bans";
    private static final int MAX_VALUE = 512;
    private static final int MAX_REASON = 200;
    private static final ValueType<Duration> DURATION =
            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(3_650));

    private final Bans bans;
    private final AccessStore store;
    private final SessionReader sessions;
    private final NodeQuery<Subject, Long> connected;

    record Listed(List<ObjectNode> items, List<String> unreachable) {}

    record Subject(String kind, String value) {}

    public BanRoutes(Bans bans, AccessStore store, NodeAdmin admin, Nodes nodes) {
        this.sessions = new SessionReader(admin);
        this.connected =
                nodes.register("ban-matches", Subject.class, Long.class, this::countConnected);
        this.bans = bans;
        this.store = store;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, _ -> list()),
                Route.post(PATH, this::add),
                Route.delete(PATH, this::lift));
    }

    @Override
    public String openApi() {
        return "/openapi/bans.yaml";
    }

    private Listed list() throws ApiException {
        List<String> unreachable = store.withDownNodes(store.synchronize());
        return new Listed(
                bans.all().reversed().stream()
                        .filter(Bans::isInForce)
                        .map(BanRoutes::view)
                        .toList(),
                unreachable);
    }

    private ObjectNode add(ApiRequest request) throws ApiException, IOException {
        Map<String, String> fields = request.fields("kind", "value", "duration", "reason");
        String kind = kind(fields.getOrDefault("kind", ""));
        String value = value(kind, fields.getOrDefault("value", ""));
        String reason = fields.getOrDefault("reason", "");
        if (reason.length() > MAX_REASON) {
            throw ApiRequest.invalid("reason", reason, "up to " + MAX_REASON + " characters");
        }
        long until = until(fields.getOrDefault("duration", ""));
        store.synchronize();
        refuseIfShorter(bans.find(Ban.key(kind, value)), until);
        if (bans.all().stream()
                        .filter(ban ->
                                Bans.isInForce(ban) && !ban.key().equals(Ban.key(kind, value)))
                        .count()
                >= Bans.LIMIT) {
            throw new ApiException(409, Bans.LIMIT + " bans are in force: lift one first");
        }
        Ban ban = new Ban(kind, value, reason, changeTime(kind, value), until);
        // First, because the ban disconnects them.
        long matching =
                connected.askAll(new Subject(kind, value)).byNode().values().stream()
                        .reduce(0L, Long::sum);
        return view(ban).put("disconnected", matching).putPOJO("unreachable", change(ban, request));
    }

    private long countConnected(Subject subject) throws ApiException {
        List<String> ids = new ArrayList<>();
        if (subject.kind().equals(Ban.CLIENT_ID)) {
            ids.add(subject.value());
        } else {
            sessions.admin().forEachClientId(ids::add);
        }
        String key = Ban.key(subject.kind(), subject.value());
        AddressRange range =
                subject.kind().equals(Ban.ADDRESS) ? AddressRange.parse(subject.value()) : null;
        List<Integer> prefixes = range == null ? List.of() : List.of(range.prefix());
        return sessions
                .read(
                        ids,
                        entry ->
                                entry.client() == null
                                        ? Optional.<Identity>empty()
                                        : Optional.of(entry.session().identity()))
                .stream()
                .flatMap(Optional::stream)
                .filter(client ->
                        !client.isInternal() && Bans.keysOf(client, prefixes).contains(key))
                .count();
    }

    private static void refuseIfShorter(@Nullable Ban present, long until) throws ApiException {
        if (present != null && Bans.isInForce(present) && until < present.until()) {
            throw ApiException.conflict(
                    "%s is banned for longer already, %s; to shorten that, lift the ban first with rotamq clients unban"
                            .formatted(
                                    Refusals.named("the " + present.kind(), present.value()),
                                    present.until() == Ban.FOREVER
                                            ? "until it is lifted"
                                            : "until " + Instant.ofEpochMilli(present.until())));
        }
    }

    private ObjectNode lift(ApiRequest request) throws ApiException {
        String kind = kind(request.required("kind"));
        String value = value(kind, request.required("value"));
        store.synchronize();
        Ban ban = bans.find(Ban.key(kind, value));
        if (ban == null || !Bans.isInForce(ban)) {
            throw new ApiException(
                    404, "the " + kind + " \"" + Tokens.abbreviate(value) + "\" is not banned");
        }
        Ban lifted = new Ban(kind, value, "", changeTime(kind, value), 0);
        return view(ban).putPOJO("unreachable", change(lifted, request));
    }

    /** Later than the previous change, even if another node's clock is ahead. */
    private long changeTime(String kind, String value) {
        Ban previous = bans.find(Ban.key(kind, value));
        return Math.max(
                SteadyClock.SYSTEM.wallMillis(), previous == null ? 0 : previous.changedAt() + 1);
    }

    /** Returns the nodes that did not confirm it. */
    private List<String> change(Ban ban, ApiRequest request) throws ApiException {
        return store.change(List.of(ban.toRecord(request.caller().name())));
    }

    private static String kind(String text) throws ApiException {
        return Ban.KINDS.stream()
                .filter(kind -> Tokens.fold(kind).equals(Tokens.fold(text)))
                .findFirst()
                .orElseThrow(() -> ApiRequest.invalid("kind", text, String.join(", ", Ban.KINDS)));
    }

    private static String value(String kind, String text) throws ApiException {
        if (text.isEmpty() || text.length() > MAX_VALUE) {
            throw ApiRequest.invalid("value", text, "1 to " + MAX_VALUE + " characters");
        }
        if (!kind.equals(Ban.ADDRESS)) {
            return AccessRecords.asStored(text);
        }
        AddressRange range = AddressRange.parse(text);
        if (range == null) {
            throw ApiRequest.invalid(
                    "value", text, "an IP address without a port, or a range such as 10.1.0.0/16");
        }
        return range.toString();
    }

    private static long until(String duration) throws ApiException {
        try {
            return duration.isBlank()
                    ? Ban.FOREVER
                    : SteadyClock.SYSTEM.wallMillis()
                            + DURATION.parse(duration, Path.of("")).toMillis();
        } catch (ValueType.InvalidValue e) {
            throw ApiException.badRequest(
                    "duration: " + e.getMessage() + "; allowed: " + DURATION.allowed());
        }
    }

    private static ObjectNode view(Ban ban) {
        return ApiJson.MAPPER
                .createObjectNode()
                .put("kind", ban.kind())
                .put("value", ban.value())
                .put("reason", ban.reason())
                .put("created-at", Instant.ofEpochMilli(ban.changedAt()).toString())
                .put(
                        "until",
                        ban.until() == Ban.FOREVER
                                ? null
                                : Instant.ofEpochMilli(ban.until()).toString());
    }
}
