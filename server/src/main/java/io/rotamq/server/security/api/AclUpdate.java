package io.rotamq.server.security.api;

import static io.rotamq.server.security.record.AccessRecord.RULE;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.config.lint.AclWarnings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.acl.RuntimeRule;
import io.rotamq.server.security.api.AccessChanges.Change;
import io.rotamq.server.security.record.AccessRecord;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code PATCH /api/v1/acl}: puts a list of runtime rules in force in one change. If they were
 * added one by one, sessions would lose the subscriptions that only a later rule allows.
 */
record AclUpdate(AccessChanges changes, ReloadableSecurity security) implements Route.Handler {
    private static final int MAX_BODY = 4 << 20;
    private static final List<String> FIELDS = List.of("rules", "prune", "force", "dry-run");

    @Override
    public ObjectNode handle(ApiRequest request) throws ApiException, IOException {
        JsonNode body = request.body(MAX_BODY);
        if (!FIELDS.containsAll(body.propertyNames()) || !body.path("rules").isArray()) {
            throw ApiException.badRequest(
                    "the body needs the list rules, and may have prune, force and dry-run");
        }
        List<AclRule> listed = parse(body.path("rules"));
        boolean prune = flag(body, "prune");
        boolean force = flag(body, "force");
        boolean dryRun = flag(body, "dry-run");
        return changes.make(
                request,
                change -> {
                    Acl acl = security.acl();
                    List<AclRule> present = acl.runtime().stream().map(RuntimeRule::rule).toList();
                    List<AclRule> next = prune ? listed : merged(listed, present);
                    if (!next.equals(present)) {
                        check(change, acl, next, force);
                        if (!dryRun) {
                            write(change, acl, next);
                        }
                    }
                    change.answer.putPOJO("before", present.stream().map(AclUpdate::view).toList());
                    change.answer.putPOJO("after", next.stream().map(AclUpdate::view).toList());
                });
    }

    private static ObjectNode view(AclRule rule) {
        return AclRoutes.putFields(ApiJson.MAPPER.createObjectNode(), rule);
    }

    private static boolean flag(JsonNode body, String name) throws ApiException {
        return AccessChanges.flag(
                name, body.hasNonNull(name) ? body.path(name).asString("") : null);
    }

    private List<AclRule> parse(JsonNode rules) throws ApiException {
        Set<AclRule> present =
                security.acl().runtime().stream()
                        .map(RuntimeRule::rule)
                        .collect(Collectors.toSet());
        Set<AclRule> parsed = new LinkedHashSet<>();
        for (JsonNode each : rules) {
            String name = "rules[" + (parsed.size() + 1) + "]: ";
            try {
                Map<String, String> fields = new LinkedHashMap<>();
                each.forEachEntry((key, value) -> fields.put(key, value.asString("")));
                AclRule rule = AclRoutes.parse(fields);
                if (!present.contains(rule)) {
                    AclRoutes.requireUsers(rule, security);
                }
                if (!parsed.add(rule)) {
                    throw ApiException.badRequest("is listed twice");
                }
            } catch (ApiException e) {
                throw ApiException.badRequest(name + e.getMessage());
            }
        }
        return List.copyOf(parsed);
    }

    /** A rule that is not listed stays behind the one that it follows now. */
    private static List<AclRule> merged(List<AclRule> listed, List<AclRule> present) {
        List<AclRule> next = new ArrayList<>(listed);
        int place = 0;
        for (AclRule rule : present) {
            int index = next.indexOf(rule);
            if (index < 0) {
                next.add(place++, rule);
            } else {
                place = index + 1;
            }
        }
        return next;
    }

    private static void check(Change change, Acl acl, List<AclRule> next, boolean force)
            throws ApiException {
        if (next.size() > AclRoutes.MAX_RULES) {
            throw ApiException.conflict(
                    "there is room for "
                            + AclRoutes.MAX_RULES
                            + " runtime rules; one with %u can replace many");
        }
        Set<AclRule> present =
                acl.runtime().stream().map(RuntimeRule::rule).collect(Collectors.toSet());
        change.requireRoomFor((int) next.stream().filter(rule -> !present.contains(rule)).count());
        if (!acl.denies()) {
            change.closesBroker(
                    force,
                    AclRoutes.FIRST_RULE,
                    "each loses the subscriptions and queued messages that these rules do not"
                            + " allow");
        }
        List<AclRule> all = Stream.concat(acl.ofFile().stream(), next.stream()).toList();
        if (all.isEmpty()) {
            change.warn(AclRoutes.NO_RULE);
        }
        AclWarnings warnings = new AclWarnings(all);
        for (int i = acl.ofFile().size(); i < all.size(); i++) {
            String rule = "access rule " + (i + 1) + ": ";
            warnings.of(i).ifPresent(problem -> change.warn(rule + problem));
        }
    }

    private static void write(Change change, Acl acl, List<AclRule> next) {
        Map<String, String> stored = new HashMap<>();
        acl.runtime().forEach(each -> stored.put(each.id(), each.record().value()));
        for (int i = 0; i < next.size(); i++) {
            String id = RuntimeRule.idOf(next.get(i));
            String value = RuntimeRule.value(next.get(i), BigDecimal.valueOf(i + 1L));
            if (!value.equals(stored.remove(id))) {
                change.put(RULE, id, AccessRecord.NEVER, value);
            }
        }
        stored.keySet().forEach(id -> change.remove(RULE, id));
    }
}
