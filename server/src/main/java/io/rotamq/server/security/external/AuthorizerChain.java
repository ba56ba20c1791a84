package io.rotamq.server.security.external;

import io.rotamq.config.settings.HttpSettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.access.ParsedRules;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.security.external.Hook.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the rules of the client's login, then by the authorization service, then by {@code
 * security.acl}. If there are rules of any kind and none applies, it denies. Thread-safe.
 */
public final class AuthorizerChain implements Authorizer {
    private static final Decision NO_RULE = new Decision.Denied("no rule allows it");
    private static final Decision DENIED =
            new Decision.Denied("denied by the authorization service");

    /** How long a failed call is not repeated for the same request. */
    private static final long RETRY_MILLIS = 1_000;

    private final Authorizer acl;
    private final @Nullable Hook hook;
    private final long cacheMillis;

    private AuthorizerChain(Authorizer acl, HttpSettings http) throws IOException {
        this.acl = acl;
        this.hook =
                http.authorize() == null
                        ? null
                        : new Hook(http.authorize(), http, Placeholders.AUTHORIZE);
        this.cacheMillis = http.cache().toMillis();
    }

    private AuthorizerChain(Authorizer acl, AuthorizerChain previous) {
        this.acl = acl;
        this.hook = previous.hook;
        this.cacheMillis = previous.cacheMillis;
    }

    /** What {@link #of} returned, with another ACL. */
    public static Authorizer withAcl(Authorizer previous, Authorizer acl) {
        return previous instanceof AuthorizerChain chain ? new AuthorizerChain(acl, chain) : acl;
    }

    /**
     * Returns {@code acl} itself if nothing else can decide; a failure's message is for operators.
     */
    public static Authorizer of(SecuritySettings settings, Authorizer acl) throws IOException {
        HttpSettings http = settings.http();
        boolean alone =
                http.login() == null
                        && http.authorize() == null
                        && settings.jwt().aclClaim().isEmpty();
        return alone ? acl : new AuthorizerChain(acl, http);
    }

    @Override
    public Decision publish(Identity client, TopicName topic) {
        return publish(client, topic, LoginRule.ANY_QOS, false);
    }

    @Override
    public Decision publish(Identity client, TopicName topic, int qos, boolean retain) {
        LoginRules rules = rulesOf(client);
        Decision first = beforeAcl(rules, rules == null ? null : rules.publish(topic, qos, retain));
        return first != null ? first : acl.publish(client, topic);
    }

    @Override
    public Decision subscribe(Identity client, TopicFilter filter) {
        Decision first = beforeAcl(client, filter, LoginRule.ANY_QOS);
        return first != null ? first : acl.subscribe(client, filter);
    }

    @Override
    public Decision join(Identity client, String shareName, TopicFilter filter) {
        Decision first = beforeAcl(client, filter, LoginRule.ANY_QOS);
        return first != null ? first : acl.join(client, shareName, filter);
    }

    @Override
    public Decision subscribeOrJoin(Identity client, SubscriptionFilter filter, int qos) {
        Decision first = beforeAcl(client, filter.filter(), qos);
        return first != null ? first : acl.subscribeOrJoin(client, filter);
    }

    @Override
    public Decision joinDurable(Identity client, SubscriptionFilter group, int qos) {
        LoginRules rules = rulesOf(client);
        Decision first = beforeAcl(rules, rules == null ? null : rules.joinDurable(group, qos));
        Decision decision = first != null ? first : acl.joinDurable(client, group, qos);
        boolean onlyReads =
                decision instanceof Decision.Denied
                        && !decision.equals(Decision.ASK)
                        && rules != null
                        && rules.subscribe(group.filter(), qos) instanceof Decision.Allowed;
        return onlyReads
                ? new Decision.Denied(
                        "a durable group needs a rule of the login that allows " + group)
                : decision;
    }

    @Override
    public Decision receive(Identity client, TopicName topic) {
        if (client.grant().rules() != null || hook != null) {
            TopicFilter exact = Objects.requireNonNull(TopicFilter.parse(topic.toString()));
            Decision first = beforeAcl(client, exact, LoginRule.ANY_QOS);
            if (first != null) {
                return first;
            }
        }
        return acl.allowsEverything() ? Decision.ALLOWED : acl.receive(client, topic);
    }

    private @Nullable Decision beforeAcl(Identity client, TopicFilter filter, int qos) {
        LoginRules rules = rulesOf(client);
        return beforeAcl(rules, rules == null ? null : rules.subscribe(filter, qos));
    }

    /** Null if {@code security.acl} decides. */
    private @Nullable Decision beforeAcl(@Nullable LoginRules rules, @Nullable Decision byLogin) {
        if (byLogin != null) {
            return byLogin;
        }
        if (hook != null) {
            return Decision.ASK;
        }
        return rules != null && rules.restricts() && acl.allowsEverything() ? NO_RULE : null;
    }

    @Override
    public boolean decidesByName() {
        return true;
    }

    @Override
    public boolean asksService() {
        return hook != null;
    }

    /** Compares what the service is told, apart from the address, which often changes. */
    @Override
    public boolean isSameLogin(Identity previous, Identity client) {
        return Objects.equals(previous.username(), client.username())
                && traitsOf(previous).equals(traitsOf(client));
    }

    private static Map<String, String> traitsOf(Identity client) {
        LoginRules rules = rulesOf(client);
        return rules == null ? Map.of() : rules.traits();
    }

    @Override
    public void ask(Identity client, AccessRequest request, Consumer<Answer> then) {
        if (hook == null) {
            Authorizer.super.ask(client, request, then);
            return;
        }
        Map<String, String> values =
                Placeholders.of(client.clientId(), client.username(), client.connection());
        LoginRules rules = rulesOf(client);
        values.putAll(rules == null ? Map.of() : rules.attributes());
        boolean publishes = request instanceof AccessRequest.Publishing;
        values.put("action", publishes ? "publish" : "subscribe");
        values.put("access", publishes ? "2" : "1");
        values.put("topic", request.text());
        values.put("qos", String.valueOf(request.qos()));
        values.put(
                "retain",
                String.valueOf(
                        request instanceof AccessRequest.Publishing publish && publish.retain()));
        hook.call(values, () -> true, reply -> then.accept(answer(client, request, reply)));
    }

    private Answer answer(Identity client, AccessRequest request, Reply reply) {
        return switch (reply) {
            case Reply.Allow _ -> new Answer(Decision.ALLOWED, cacheMillis, false);
            case Reply.Deny _ -> new Answer(DENIED, cacheMillis, false);
            case Reply.Ignore _ -> new Answer(byAcl(client, request), cacheMillis, false);
            case Reply.Failure(var cause) ->
                    new Answer(
                            new Decision.Denied(
                                    "the authorization service is unavailable: " + cause),
                            RETRY_MILLIS,
                            true);
        };
    }

    private Decision byAcl(Identity client, AccessRequest request) {
        if (acl.allowsEverything()) {
            return NO_RULE;
        }
        return switch (request) {
            case AccessRequest.Publishing publish -> acl.publish(client, publish.topic());
            case AccessRequest.Subscribing subscribe -> acl.decide(client, subscribe);
        };
    }

    private static @Nullable LoginRules rulesOf(Identity client) {
        String stored = client.grant().rules();
        if (stored == null) {
            return null;
        }
        ParsedRules cache = client.grant().parsed();
        if (cache.get() instanceof LoginRules known) {
            return known;
        }
        LoginRules rules = LoginRules.of(client, stored);
        cache.set(rules);
        return rules;
    }
}
