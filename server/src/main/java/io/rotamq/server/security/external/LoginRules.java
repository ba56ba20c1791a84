package io.rotamq.server.security.external;

import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a login service or a token granted one client: rules, attributes, or everything. Sessions
 * store it as a JSON object with EMQX's fields {@code acl}, {@code client_attrs} and {@code
 * is_superuser}.
 */
public final class LoginRules {
    static final String ACL = "acl";
    private static final String ATTRIBUTES = "client_attrs";
    private static final String COMMON_NAME = "cert_common_name";
    private static final String SUPERUSER = "is_superuser";
    private static final String SUBJECT = "cert_subject";
    private static final Decision UNLISTED = new Decision.Denied("no rule of the login allows it");

    private final Map<String, String> attributes = new TreeMap<>();
    private final List<LoginRule> rules = new ArrayList<>();
    private final boolean restricts;
    private final @Nullable String subject;

    /** The decision if no rule applies; null to leave it to others. */
    private final @Nullable Decision otherwise;

    /** Rules that cannot be read; the message names the field and the cause. Stackless. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String problem) {
            super(problem, null, false, false);
        }
    }

    private LoginRules(Identity client, JsonNode stored) throws Malformed {
        subject = stored.path(SUBJECT).stringValue(null);
        stored.path(ATTRIBUTES)
                .forEachEntry((name, value) ->
                        attributes.put(Placeholders.ATTRIBUTE + name, value.asString("")));
        // Only stored values, so that the rules mean the same without a connection.
        Map<String, String> values = new HashMap<>(attributes);
        values.put("clientid", client.clientId());
        values.put("username", Objects.requireNonNullElse(client.username(), ""));
        values.put(COMMON_NAME, stored.path(COMMON_NAME).asString(""));
        JsonNode acl = stored.path(ACL);
        restricts = !acl.isMissingNode();
        if (stored.has(SUPERUSER)) {
            otherwise = Decision.ALLOWED;
            return;
        }
        otherwise = acl.isObject() ? UNLISTED : null;
        rules.addAll(LoginRule.listOf(acl, values, new RuleConditions(client)));
    }

    private LoginRules() {
        this.subject = null;
        this.restricts = true;
        this.otherwise = new Decision.Denied("the stored rules of the login cannot be read");
    }

    /** The stored form of an allowing response; null if it grants nothing of this kind. */
    static @Nullable String ofResponse(JsonNode body, Map<String, String> request)
            throws Malformed {
        ObjectNode stored = JsonMapper.shared().createObjectNode();
        if (List.of("true", "1").contains(body.path(SUPERUSER).asString(""))) {
            stored.put(SUPERUSER, true);
        }
        if (body.path(ATTRIBUTES).isObject() && !body.path(ATTRIBUTES).isEmpty()) {
            stored.set(ATTRIBUTES, body.path(ATTRIBUTES));
        }
        if (body.hasNonNull(ACL)) {
            LoginRule.validate(body.path(ACL));
            stored.set(ACL, body.path(ACL));
            if (request.containsKey(COMMON_NAME)) {
                stored.put(COMMON_NAME, request.get(COMMON_NAME));
            }
        }
        return stored.isEmpty() ? null : stored.toString();
    }

    /** The stored form of a token's claim; null if it has none. */
    public static @Nullable String ofClaim(@Nullable Object claim) throws Malformed {
        return claim == null
                ? null
                : ofResponse(JsonMapper.shared().valueToTree(Map.of(ACL, claim)), Map.of());
    }

    static LoginRules of(Identity client, String stored) {
        try {
            return new LoginRules(client, JsonMapper.shared().readTree(stored));
        } catch (Malformed | JacksonException e) {
            return new LoginRules();
        }
    }

    /** Adds a certificate's name to a stored form, to recognise the client after a restart. */
    public static String withCertificate(@Nullable String stored, PeerCertificate certificate) {
        ObjectNode rules =
                stored == null
                        ? JsonMapper.shared().createObjectNode()
                        : JsonMapper.shared().readValue(stored, ObjectNode.class);
        String name =
                certificate.subject() == null ? certificate.commonName() : certificate.subject();
        return rules.put(SUBJECT, Objects.requireNonNullElse(name, "")).toString();
    }

    /** What tells clients of one user name apart: the attributes and the certificate. */
    Map<String, String> traits() {
        Map<String, String> traits = new HashMap<>(attributes);
        if (subject != null) {
            traits.put(SUBJECT, subject);
        }
        return traits;
    }

    /** By the name of their placeholder. */
    Map<String, String> attributes() {
        return attributes;
    }

    /** Whether the login came with a list of rules, even an empty one. */
    boolean restricts() {
        return restricts;
    }

    /** Null if no rule applies; {@code qos} may be {@link LoginRule#ANY_QOS}. */
    @Nullable Decision publish(TopicName topic, int qos, boolean retain) {
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).appliesToPublish(topic, qos, retain)) {
                return rules.get(i).decision();
            }
        }
        return otherwise;
    }

    /**
     * As in the ACL, a durable group needs a rule on {@code $share/…} or on {@code #}, and one on
     * its name alone grants no topic. Null if these rules leave it to others.
     */
    @Nullable Decision joinDurable(SubscriptionFilter group, int qos) {
        Decision reading = subscribe(group.filter(), qos);
        for (LoginRule rule : rules) {
            if (rule.names(group, qos)) {
                boolean decides = !rule.allows() || rule.namesTopics();
                return decides ? rule.decision() : reading;
            }
            if (reading instanceof Decision.Denied
                    && rule.appliesToSubscription(group.filter(), qos)) {
                return reading;
            }
        }
        return otherwise;
    }

    /** Null if no rule applies. */
    @Nullable Decision subscribe(TopicFilter filter, int qos) {
        for (LoginRule rule : rules) {
            if (rule.appliesToSubscription(filter, qos)) {
                return rule.decision();
            }
        }
        return otherwise;
    }
}
