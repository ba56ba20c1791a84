package io.rotamq.server.security.api;

import static io.rotamq.server.security.record.AccessRecord.RULE;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.config.lint.AclWarnings;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.acl.RuntimeRule;
import io.rotamq.server.security.api.AccessChanges.Change;
import io.rotamq.server.security.record.AccessRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adds, moves and removes ACL rules. Those of the file are read-only and come first. */
public final class AclRoutes implements ApiModule {
    private static final String PATH = "/api/v1/acl";

    /** All runtime rules cross the link in one message. */
    static final int MAX_RULES = 5_000;

    static final String FIRST_RULE =
            "from the first rule on, even if it is removed again, whatever no rule allows is"
                    + " denied";
    static final String NO_RULE =
            "no rule is left, so everything is denied; a rule for the topic # allows all but $SYS";

    private static final int MAX_RULE_LENGTH = 512;

    private final AccessChanges changes;
    private final ReloadableSecurity security;
    private final Predicate<SubscriptionFilter> isDurable;

    public AclRoutes(
            AccessChanges changes,
            ReloadableSecurity security,
            Predicate<SubscriptionFilter> isDurable) {
        this.isDurable = isDurable;
        this.changes = changes;
        this.security = security;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, _ -> list()),
                Route.post(PATH, this::add),
                Route.patch(PATH, new AclUpdate(changes, security)),
                Route.delete(PATH, this::remove),
                Route.get(PATH + "/test", new AclTestHandler(security, isDurable)));
    }

    @Override
    public String openApi() {
        return "/openapi/acl.yaml";
    }

    private ObjectNode list() {
        Acl acl = security.acl();
        AclWarnings warnings = new AclWarnings(acl.rules());
        ObjectNode answer = ApiJson.MAPPER.createObjectNode();
        ArrayNode items = answer.putArray("items");
        for (int i = 0; i < acl.ofFile().size() + acl.runtime().size(); i++) {
            items.add(view(acl, i + 1).put("problem", warnings.of(i).orElse(null)));
        }
        return answer.put("otherwise", acl.denies() ? "deny" : "allow")
                .putPOJO("warnings", List.of());
    }

    static ObjectNode view(Acl acl, int number) {
        int index = number - 1 - acl.ofFile().size();
        RuntimeRule added = index < 0 ? null : acl.runtime().get(index);
        return added == null
                ? view(acl.ofFile().get(number - 1), number, null)
                : view(added.rule(), number, added.record());
    }

    private static ObjectNode view(AclRule rule, int number, @Nullable AccessRecord record) {
        ObjectNode view =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("number", number)
                        .put("id", record == null ? null : record.name());
        return AccessChanges.withOrigin(putFields(view, rule), record);
    }

    static ObjectNode putFields(ObjectNode view, AclRule rule) {
        Map<String, String> texts = rule.texts();
        List.of("permission", "action", "topic", "user", "client")
                .forEach(key -> view.put(key, texts.get(key)));
        return view.put("anonymous", rule.anonymous());
    }

    private ObjectNode add(ApiRequest request) throws ApiException, IOException {
        Map<String, String> fields =
                request.fields(
                        "topic",
                        "user",
                        "client",
                        "action",
                        "permission",
                        "anonymous",
                        "before",
                        "force",
                        "move");
        String before = fields.remove("before");
        boolean move = AccessChanges.flag("move", fields.remove("move"));
        boolean force = AccessChanges.flag("force", fields.remove("force"));
        AclRule rule = parse(fields);
        return changes.make(
                request,
                change -> {
                    Acl acl = security.acl();
                    if (move) {
                        var _ = find(acl, RuntimeRule.idOf(rule));
                    } else {
                        check(change, acl, rule, force);
                    }
                    place(change, acl, rule, before == null || before.isBlank() ? null : before);
                });
    }

    static AclRule parse(Map<String, String> fields) throws ApiException {
        String all = String.join("", fields.values());
        if (all.length() > MAX_RULE_LENGTH || all.chars().anyMatch(Character::isISOControl)) {
            throw ApiException.badRequest(
                    "a rule has up to "
                            + MAX_RULE_LENGTH
                            + " characters, and no control characters");
        }
        try {
            return SecuritySettings.runtimeRule(fields);
        } catch (ConfigurationException e) {
            throw ApiException.badRequest(
                    String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
        }
    }

    static void requireUsers(AclRule rule, ReloadableSecurity security) throws ApiException {
        if (rule.usesUserName() && !security.settings().verifiesUsers()) {
            throw ApiException.conflict(
                    "the rule is about user names, but without users anybody can claim any: add a"
                            + " user first");
        }
    }

    private void check(Change change, Acl acl, AclRule rule, boolean force) throws ApiException {
        requireUsers(rule, security);
        if (acl.runtime().size() >= MAX_RULES) {
            throw ApiException.conflict(
                    "there are " + MAX_RULES + " runtime rules; one with %u can replace many");
        }
        change.requireRoomFor(1);
        if (!acl.denies()) {
            change.closesBroker(
                    force,
                    FIRST_RULE,
                    "each loses the subscriptions and queued messages that this rule does not"
                            + " allow");
        }
    }

    /** A rule that exists stays where it is, unless a place is given. */
    private static void place(Change change, Acl acl, AclRule rule, @Nullable String before)
            throws ApiException {
        String id = RuntimeRule.idOf(rule);
        List<RuntimeRule> others = new ArrayList<>(acl.runtime());
        int present = indexOf(others, id);
        int index = before == null ? others.size() : find(acl, before);
        if (present >= 0 && (before == null || index == present)) {
            change.warn("the rule exists already");
            change.answer.setAll(view(acl, acl.ofFile().size() + present + 1));
            return;
        }
        if (present >= 0) {
            others.remove(present);
            index -= present < index ? 1 : 0;
        }
        AccessRecord record =
                change.put(RULE, id, AccessRecord.NEVER, RuntimeRule.value(rule, others, index));
        List<AclRule> next = new ArrayList<>(new Acl(acl.ofFile(), others, true).rules());
        int number = acl.ofFile().size() + index + 1;
        next.add(number - 1, rule);
        new AclWarnings(next)
                .of(number - 1)
                .ifPresent(problem -> change.warn("rule " + number + ": " + problem));
        change.answer.setAll(view(rule, number, record));
    }

    private ObjectNode remove(ApiRequest request) throws ApiException {
        String named = request.required("rule");
        return changes.make(
                request,
                change -> {
                    Acl acl = security.acl();
                    int index = find(acl, named);
                    change.remove(RULE, acl.runtime().get(index).id());
                    change.answer.setAll(view(acl, acl.ofFile().size() + index + 1));
                    request.auditAs(
                            new TreeMap<>(acl.runtime().get(index).rule().texts()).toString());
                    if (acl.rules().size() == 1) {
                        change.warn(NO_RULE);
                    }
                });
    }

    /** The index among the runtime rules of the one with that identifier or number. */
    private static int find(Acl acl, String named) throws ApiException {
        String text = Tokens.strip(named);
        int number = text.matches("[1-9][0-9]{0,8}") ? Integer.parseInt(text) : 0;
        if (number > 0 && number <= acl.ofFile().size()) {
            throw ApiException.conflict(
                    "rule "
                            + number
                            + " is in security.acl, which decides first: edit the configuration on"
                            + " each node");
        }
        int index = number > 0 ? number - 1 - acl.ofFile().size() : indexOf(acl.runtime(), text);
        if (index < 0 || index >= acl.runtime().size()) {
            throw ApiException.notFound(
                    "there is no rule \"" + Tokens.abbreviate(named) + "\"; see rotamq acl list");
        }
        return index;
    }

    private static int indexOf(List<RuntimeRule> rules, String id) {
        return IntStream.range(0, rules.size())
                .filter(index -> rules.get(index).id().equals(id))
                .findFirst()
                .orElse(-1);
    }
}
