package io.rotamq.server.security.api;

import static io.rotamq.server.security.record.AccessRecord.USER;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AllowAnonymous;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.monitoring.logging.AuditLog;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.RuntimeUsers;
import io.rotamq.server.security.api.AccessChanges.Change;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import io.rotamq.server.security.record.IssuedCertificate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adds and removes users, and sets their passwords. Those of the file are read-only. */
public final class UserRoutes implements ApiModule {
    private static final String PATH = "/api/v1/users";

    private final AccessChanges changes;
    private final AccessRecords records;
    private final ReloadableSecurity security;

    public UserRoutes(AccessChanges changes, ReloadableSecurity security) {
        this.changes = changes;
        this.records = changes.records();
        this.security = security;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, this::list),
                Route.post(PATH, this::add),
                Route.patch(PATH, this::setPassword),
                Route.delete(
                        PATH, request -> remove(request, List.of(request.required("name")), false)),
                Route.post(PATH + "/remove", this::removeList));
    }

    @Override
    public String openApi() {
        return "/openapi/users.yaml";
    }

    private ObjectNode list(ApiRequest request) throws ApiException {
        PageRequest asked = PageRequest.of(request);
        PageCollector<String> page = new PageCollector<>(asked);
        Set<String> ofFile = security.usersOfFile();
        Stream<String> added =
                records.entries(USER)
                        .map(AccessRecord::name)
                        .filter(name -> !ofFile.contains(name));
        Stream.concat(ofFile.stream(), added)
                .filter(asked::matches)
                .forEach(name -> page.add(name, name));
        SecuritySettings settings = security.settings();
        return ApiJson.MAPPER
                .createObjectNode()
                .putPOJO("items", page.items().stream().map(name -> view(name, ofFile)).toList())
                .put("total", page.total())
                .put("next-cursor", page.nextCursor())
                .put("names-verified", settings.verifiesUsers())
                .put("anonymous-allowed", settings.acceptsAnonymous())
                .putPOJO("unreachable", List.of())
                .putPOJO("warnings", List.of());
    }

    private ObjectNode view(String name, Set<String> ofFile) {
        AccessRecord user = ofFile.contains(name) ? null : records.find(USER, name);
        return AccessChanges.withOrigin(
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("name", name)
                        .put("generated", user != null && RuntimeUsers.hasGeneratedSecret(user)),
                user);
    }

    private ObjectNode add(ApiRequest request) throws ApiException, IOException {
        UserRequest asked =
                UserRequest.of(request, "name", "names", "password", "generate", "force");
        String hash = asked.hash();
        return changes.make(
                request,
                change -> {
                    List<String> names = select(change, asked.names(), asked.isList(), this::taken);
                    change.requireRoomFor(names.size());
                    if (!security.settings().verifiesUsers()) {
                        change.closesBroker(
                                asked.force(),
                                firstUserEffect(),
                                "a client that this refuses is disconnected");
                    }
                    set(change, names, hash);
                    audit(request, "add", names);
                });
    }

    private String firstUserEffect() {
        return "from the first user on, even if it is removed again, "
                + (security.settings().allowAnonymous() == AllowAnonymous.TRUE
                        ? "a client that gives a user name needs its password. Anonymous clients"
                                + " still get in, as security.allow-anonymous is true"
                        : "every client has to log in");
    }

    private ObjectNode setPassword(ApiRequest request) throws ApiException, IOException {
        UserRequest asked = UserRequest.of(request, "name", "names", "password", "generate");
        String hash = asked.hash();
        return changes.make(
                request,
                change -> {
                    List<String> names =
                            select(change, asked.names(), asked.isList(), this::unchangeable);
                    set(change, names, hash);
                    audit(request, "set the password of", names);
                });
    }

    /** The answer is the only place where a generated secret ever appears. */
    private static void set(Change change, List<String> names, @Nullable String hash) {
        ArrayNode items = change.answer.putArray("items");
        for (String name : names) {
            ObjectNode item = items.addObject().put("name", name);
            String value = hash;
            if (value == null) {
                String secret = RuntimeUsers.newSecret();
                item.put("password", secret);
                value = RuntimeUsers.hash(secret, true);
            }
            change.put(USER, name, AccessRecord.NEVER, value);
        }
    }

    private ObjectNode removeList(ApiRequest request) throws ApiException, IOException {
        UserRequest asked = UserRequest.of(request, "name", "names");
        return remove(request, asked.names(), asked.isList());
    }

    private ObjectNode remove(ApiRequest request, List<String> asked, boolean isList)
            throws ApiException {
        return changes.make(
                request,
                change -> {
                    List<String> names = select(change, asked, isList, this::unremovable);
                    ArrayNode items = change.answer.putArray("items");
                    for (String name : names) {
                        change.remove(USER, name);
                        items.addObject().put("name", name);
                    }
                    warnOfOtherLogins(change, Set.copyOf(names));
                    audit(request, "remove", names);
                });
    }

    private void warnOfOtherLogins(Change change, Set<String> removed) {
        removed.stream()
                .filter(security.usersOfFile()::contains)
                .forEach(name -> change.warn(name + " is still a user of security.users-file"));
        long now = SteadyClock.SYSTEM.wallMillis();
        records.entries(AccessRecord.CERTIFICATE)
                .map(IssuedCertificate::of)
                .filter(each -> removed.contains(each.name()) && each.isValid(now))
                .map(IssuedCertificate::name)
                .distinct()
                .forEach(name ->
                        change.warn(
                                name
                                        + " can still log in by certificate; revoke it with"
                                        + " rotamq cert revoke"));
    }

    /** Why a user cannot be changed so; null if it can. */
    @FunctionalInterface
    private interface Obstacle {
        @Nullable ApiException of(String name);
    }

    /** A list skips the names with an obstacle, so that an interrupted import can be repeated. */
    private static List<String> select(
            Change change, List<String> names, boolean isList, Obstacle obstacle)
            throws ApiException {
        List<String> selected = new ArrayList<>();
        ArrayNode skipped = change.answer.putArray("skipped");
        for (String name : names) {
            ApiException refusal = obstacle.of(name);
            if (refusal == null) {
                selected.add(name);
            } else if (isList) {
                skipped.addObject().put("name", name).put("reason", refusal.getMessage());
            } else {
                throw refusal;
            }
        }
        return selected;
    }

    private @Nullable ApiException taken(String name) {
        if (security.usersOfFile().contains(name)) {
            return inFile(name);
        }
        return records.find(USER, name) == null
                ? null
                : ApiException.conflict(
                        quoted(name) + " exists; rotamq users passwd sets its password");
    }

    private @Nullable ApiException unchangeable(String name) {
        return security.usersOfFile().contains(name) ? inFile(name) : unremovable(name);
    }

    private @Nullable ApiException unremovable(String name) {
        if (records.find(USER, name) != null) {
            return null;
        }
        return security.usersOfFile().contains(name)
                ? inFile(name)
                : ApiException.notFound(quoted(name) + " does not exist");
    }

    private static ApiException inFile(String name) {
        return ApiException.conflict(
                quoted(name)
                        + " is in security.users-file, which decides first: edit that file on each"
                        + " node, or ban the user");
    }

    private static String quoted(String name) {
        return "the user \"" + Tokens.abbreviate(name) + "\"";
    }

    /** The request's own line has room for few names, so a longer list gets lines of its own. */
    private static void audit(ApiRequest request, String verb, List<String> names) {
        if (names.size() == 1) {
            request.auditAs(verb + " " + names.getFirst());
        } else {
            request.auditAs(verb + " " + names.size() + " users");
            AuditLog.list(request.caller().name(), verb, names);
        }
    }
}
