package io.rotamq.server.security.external;

import io.rotamq.core.port.Identity;
import io.rotamq.server.security.external.RuleConditions.Outcome;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reduces the rules of a login to those that apply to its client, each with one topic and no
 * condition. In that form every release reads them alike, also without the connection. An undecided
 * rule stays if it denies, and goes if it allows. Thread-safe.
 */
public final class RuleResolver {
    private static final Logger LOG = LoggerFactory.getLogger(RuleResolver.class);
    private static final int MAX_WARNINGS = 32;

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    public Identity resolve(Identity client) {
        String given = client.grant().rules();
        if (given == null) {
            return client;
        }
        ObjectNode stored = JsonMapper.shared().readValue(given, ObjectNode.class);
        if (!(stored.path(LoginRules.ACL) instanceof ArrayNode rules)) {
            return client;
        }
        RuleConditions conditions = new RuleConditions(client);
        ArrayNode resolved = stored.putArray(LoginRules.ACL);
        for (int i = 0; i < rules.size(); i++) {
            JsonNode rule = rules.path(i);
            Outcome outcome = conditions.of(rule);
            if (outcome == Outcome.MET
                    || (outcome == Outcome.UNDECIDED && !LoginRule.isAllowing(rule))) {
                add(resolved, rule, i + 1);
            }
        }
        conditions.problems().forEach(this::warnOnce);
        return new Identity(
                client.clientId(),
                client.username(),
                client.connection(),
                client.token(),
                client.grant().withRules(stored.toString()));
    }

    private static void add(ArrayNode resolved, JsonNode rule, int number) {
        ObjectNode plain =
                ((ObjectNode) rule)
                        .deepCopy()
                        .retain("permission", "action", "topic", "qos", "retain");
        for (JsonNode topic : LoginRule.topicsOf(rule)) {
            ObjectNode one = plain.deepCopy().set("topic", topic);
            resolved.add(resolved.size() + 1 == number ? one : one.put(LoginRule.NUMBER, number));
        }
    }

    private void warnOnce(String problem) {
        if (warned.size() < MAX_WARNINGS && warned.add(problem)) {
            LOG.warn(
                    "A rule of a login has {}. Such a rule allows nothing, and denies without that"
                            + " condition",
                    problem.replaceAll("\\p{Cc}", "?"));
        }
    }
}
