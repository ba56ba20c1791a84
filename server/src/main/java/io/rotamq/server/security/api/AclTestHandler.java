package io.rotamq.server.security.api;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.Permission;
import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.acl.Acl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Says which ACL rule decides on a publish or a subscription, and what else could decide. */
record AclTestHandler(ReloadableSecurity security, Predicate<SubscriptionFilter> isDurable)
        implements Route.Handler {

    @Override
    public ObjectNode handle(ApiRequest request) throws ApiException {
        request.required("action");
        boolean publishes = request.choice("action", "publish", "subscribe").equals("publish");
        String topic = request.required("topic");
        String user = parameter(request, "user");
        String clientId = parameter(request, "client");
        Identity client =
                Identity.offline(
                        Objects.requireNonNullElse(
                                clientId, Objects.requireNonNullElse(user, "anonymous")),
                        user);
        Acl acl = security.acl();
        int number =
                publishes
                        ? acl.ruleForPublish(client, topicName(topic))
                        : ruleForSubscribe(acl, client, filter(topic));
        boolean allowed =
                number == 0
                        ? !acl.denies()
                        : acl.rules().get(number - 1).permission() == Permission.ALLOW;
        List<String> notes = notes(client, !publishes && !filter(topic).isShared());
        if (!allowed && !publishes && isDurable.test(filter(topic))) {
            notes.add("the group is durable, so it needs a rule on $share/… or on #");
        }
        if (clientId == null && acl.rules().stream().anyMatch(AclTestHandler::usesClientId)) {
            notes.add(
                    "some rules depend on the client identifier; this assumes "
                            + client.clientId());
        }
        return ApiJson.MAPPER
                .createObjectNode()
                .put("allowed", allowed)
                .put("reason", reason(acl, number, allowed))
                .putPOJO("rule", number == 0 ? null : AclRoutes.view(acl, number))
                .putPOJO("warnings", notes);
    }

    private int ruleForSubscribe(Acl acl, Identity client, SubscriptionFilter filter) {
        return isDurable.test(filter)
                ? acl.ruleForDurable(client, filter)
                : acl.ruleForSubscribe(client, filter);
    }

    private static boolean usesClientId(SecuritySettings.AclRule rule) {
        return !rule.client().pattern().equals("*") || rule.topic().contains("%c");
    }

    private static @Nullable String parameter(ApiRequest request, String name) throws ApiException {
        String text = request.query(name).orElse("");
        if (text.indexOf('\0') >= 0) {
            throw ApiRequest.invalid(name, text, "text without U+0000");
        }
        return text.isEmpty() ? null : text;
    }

    private static String reason(Acl acl, int number, boolean allowed) {
        if (number > 0) {
            return (allowed ? "allowed" : "denied") + " by rule " + number;
        }
        return acl.denies() ? "denied: no rule allows it" : "allowed: there are no rules";
    }

    private List<String> notes(Identity client, boolean isPlainSubscription) {
        SecuritySettings settings = security.settings();
        List<String> notes = new ArrayList<>();
        Result login = security.restriction(client);
        if ((login == null ? security.reauthenticate(client) : login)
                instanceof Result.Refused refused) {
            notes.add(
                    "this client cannot log in: "
                            + (login == null ? "there is no such user" : refused.reason()));
        } else if (client.username() == null && !settings.acceptsAnonymous()) {
            notes.add("no user was given, but anonymous clients are refused");
        }
        if (settings.http().login() != null || !settings.jwt().aclClaim().isEmpty()) {
            notes.add("rules that come with a client's login decide first");
        }
        if (settings.http().authorize() != null) {
            notes.add("the authorization service decides first, unless it answers ignore");
        }
        if (isPlainSubscription && security.filtersDeliveries()) {
            notes.add(
                    "security.filter-deliveries accepts every non-shared subscription; test a topic"
                            + " to see whether it is delivered");
        }
        return notes;
    }

    private static TopicName topicName(String text) throws ApiException {
        TopicName topic = TopicName.parse(text.getBytes(StandardCharsets.UTF_8));
        if (topic == null) {
            throw ApiRequest.invalid("topic", text, "a topic name, without + and #");
        }
        return topic;
    }

    private static SubscriptionFilter filter(String text) throws ApiException {
        SubscriptionFilter filter = SubscriptionFilter.parse(text);
        if (filter == null) {
            throw ApiRequest.invalid("topic", text, "a topic filter, or $share/NAME/FILTER");
        }
        return filter;
    }
}
