package io.rotamq.server.security.external;

import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SharePattern;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.mqtt.topic.TopicPattern;
import io.rotamq.server.security.external.LoginRules.Malformed;
import io.rotamq.server.security.external.RuleConditions.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One rule in EMQX's format, with its placeholders filled in.
 *
 * @param qosMask has a bit for each QoS to which it applies
 * @param retain the retain flag to which it applies; null for both
 */
record LoginRule(
        Decision decision,
        boolean publishes,
        boolean subscribes,
        Topics topics,
        int qosMask,
        @Nullable Boolean retain) {
    /** The request's QoS and retain flag are unknown, so a rule with conditions only allows. */
    static final int ANY_QOS = -1;

    /** A stored rule's place in the login's list, if it has moved. */
    static final String NUMBER = "rotamq_rule";

    private static final int EVERY_QOS = 0b111;
    private static final int MAX_TOPICS = 4_096;
    private static final String LITERAL = "eq ";
    private static final Pattern LEVEL = Pattern.compile("[^/+#]+");
    private static final Pattern ACTION = Pattern.compile("pub(lish)?|sub(scribe)?|all");
    private static final Pattern QOS = Pattern.compile("[012]");

    /**
     * The topics of a rule.
     *
     * @param filter null if a placeholder had no usable value: an allowing rule then applies to
     *     nothing, and a denying one to everything
     * @param literal whether wildcards stand only for themselves
     */
    record Topics(@Nullable TopicFilter filter, boolean literal) {
        static Topics of(JsonNode topic, Map<String, String> values) throws Malformed {
            String text = topic.stringValue("");
            boolean literal = text.startsWith(LITERAL);
            String template = literal ? text.substring(LITERAL.length()) : text;
            if (TopicFilter.parse(literal ? template : Placeholders.fill(template, _ -> "x"))
                    == null) {
                throw new Malformed("its topic is not a topic filter");
            }
            if (literal) {
                return new Topics(TopicFilter.parse(template), true);
            }
            String filled = Placeholders.fill(template, name -> values.getOrDefault(name, ""));
            boolean usable =
                    Placeholders.namesIn(template).stream()
                                    .map(name -> values.getOrDefault(name, ""))
                                    .allMatch(LEVEL.asMatchPredicate())
                            && !(template.startsWith("${") && filled.startsWith("$"));
            return new Topics(usable ? TopicFilter.parse(filled) : null, false);
        }
    }

    /** Fails unless it is a list of rules, or the older object with the lists pub, sub and all. */
    static void validate(JsonNode acl) throws Malformed {
        RuleConditions conditions = new RuleConditions(Identity.offline("", null));
        if (listOf(acl, Map.of(), conditions).size() > MAX_TOPICS && acl.isArray()) {
            throw new Malformed("acl has more than " + MAX_TOPICS + " topics");
        }
        for (int i = 0; acl.isArray() && i < acl.size(); i++) {
            try {
                conditions.check(acl.path(i));
            } catch (Malformed e) {
                throw inRule(i + 1, e);
            }
        }
    }

    /** One for each topic. */
    static List<LoginRule> listOf(
            JsonNode acl, Map<String, String> values, RuleConditions conditions) throws Malformed {
        if (acl.isValueNode()) {
            throw new Malformed("acl is not a list of rules");
        }
        List<LoginRule> rules = new ArrayList<>();
        int number = 1;
        try {
            for (; acl.isArray() && number <= acl.size(); number++) {
                JsonNode rule = acl.path(number - 1);
                Outcome outcome = conditions.of(rule);
                for (JsonNode topic : topicsOf(rule)) {
                    rules.add(
                            of(rule, topic, rule.path(NUMBER).asInt(number), values)
                                    .given(outcome));
                }
            }
            for (String action : acl.propertyNames()) {
                addAllowing(rules, action, acl.path(action), values);
            }
        } catch (Malformed e) {
            throw inRule(acl.isArray() ? number : rules.size() + 1, e);
        }
        return rules;
    }

    private static Malformed inRule(int number, Malformed cause) {
        return new Malformed("acl is malformed in rule " + number + ": " + cause.getMessage());
    }

    /** EMQX ignores {@code topics} beside {@code topic}; a denial takes both. */
    static List<JsonNode> topicsOf(JsonNode rule) {
        JsonNode several = rule.path("topics");
        boolean hasOne = rule.hasNonNull("topic");
        if (!several.isArray() || (hasOne && isAllowing(rule))) {
            return List.of(rule.path("topic"));
        }
        return Stream.concat(
                        hasOne ? Stream.of(rule.path("topic")) : Stream.empty(),
                        several.valueStream())
                .toList();
    }

    static boolean isAllowing(JsonNode rule) {
        return rule.path("permission").stringValue("").equals("allow");
    }

    /**
     * Only sessions of earlier releases store rules with conditions. One that cannot be judged
     * offline allows no will; subscriptions stay, since the next login checks them before any
     * delivery.
     */
    private LoginRule given(Outcome conditions) {
        boolean applies = conditions != Outcome.UNMET;
        boolean toPublishes = conditions == Outcome.MET || (applies && !allows());
        return new LoginRule(
                decision, publishes && toPublishes, subscribes && applies, topics, qosMask, retain);
    }

    private static void addAllowing(
            List<LoginRule> rules, String action, JsonNode topics, Map<String, String> values)
            throws Malformed {
        if (!List.of("pub", "sub", "all").contains(action) || !topics.isArray()) {
            throw new Malformed("an object may have only the lists pub, sub and all");
        }
        for (JsonNode topic : topics) {
            rules.add(
                    new LoginRule(
                            Decision.ALLOWED,
                            !action.equals("sub"),
                            !action.equals("pub"),
                            Topics.of(topic, values),
                            EVERY_QOS,
                            null));
        }
    }

    private static LoginRule of(
            JsonNode rule, JsonNode topic, int number, Map<String, String> values)
            throws Malformed {
        Decision decision =
                switch (rule.path("permission").stringValue("")) {
                    case "allow" -> Decision.ALLOWED;
                    case "deny" ->
                            new Decision.Denied("denied by rule " + number + " of the login");
                    default -> throw new Malformed("its permission is not allow or deny");
                };
        String action = rule.path("action").stringValue("");
        if (!ACTION.matcher(action).matches()) {
            throw new Malformed("its action is not publish, subscribe or all");
        }
        Boolean retain =
                switch (rule.hasNonNull("retain") ? rule.path("retain").asString("") : "all") {
                    case "true", "1" -> true;
                    case "false", "0" -> false;
                    case "all" -> null;
                    default -> throw new Malformed("its retain is not true or false");
                };
        int qos = rule.hasNonNull("qos") ? qosMask(rule.path("qos")) : EVERY_QOS;
        return new LoginRule(
                decision,
                !action.startsWith("sub"),
                !action.startsWith("pub"),
                Topics.of(topic, values),
                qos,
                retain);
    }

    private static int qosMask(JsonNode qos) throws Malformed {
        List<String> levels =
                qos.isArray()
                        ? qos.valueStream().map(each -> each.asString("")).toList()
                        : List.of(qos.asString("").split(",", -1));
        int mask = 0;
        for (String level : levels) {
            if (!QOS.matcher(level.strip()).matches()) {
                throw new Malformed("its qos is not a list of 0, 1 and 2");
            }
            mask |= 1 << Integer.parseInt(level.strip());
        }
        return mask;
    }

    boolean appliesToPublish(TopicName topic, int qos, boolean retained) {
        boolean flagApplies = retain == null || (qos == ANY_QOS ? allows() : retain == retained);
        if (!publishes || !appliesTo(qos) || !flagApplies) {
            return false;
        }
        TopicFilter filter = topics.filter();
        if (filter == null) {
            return !allows();
        }
        return !(topics.literal() && filter.hasWildcard()) && filter.matches(topic);
    }

    /** A denial applies on any overlap, or a wider filter would evade it. */
    boolean appliesToSubscription(TopicFilter asked, int qos) {
        TopicFilter filter = topics.filter();
        if (!subscribes || !appliesTo(qos)) {
            return false;
        }
        if (filter == null) {
            return !allows();
        }
        if (topics.literal() && filter.hasWildcard()) {
            return filter.toString().equals(asked.toString());
        }
        TopicPattern own = TopicPattern.of(filter.toString());
        TopicPattern other = TopicPattern.of(asked.toString());
        return allows() ? own.covers(other) : own.overlaps(other);
    }

    /** Whether it is about this group by name, or about everything. */
    boolean names(SubscriptionFilter group, int qos) {
        TopicFilter filter = topics.filter();
        if (filter == null || !subscribes || !appliesTo(qos)) {
            return false;
        }
        if (topics.literal()) {
            return filter.toString().equals(group.toString());
        }
        SharePattern share = SharePattern.parse(filter.toString());
        if (share == null) {
            return filter.toString().equals("#");
        }
        TopicPattern asked = TopicPattern.of(group.filter().toString());
        return share.matchesName(String.valueOf(group.shareName()))
                && (share.isNameOnly()
                        || (allows()
                                ? share.topics().covers(asked)
                                : share.topics().overlaps(asked)));
    }

    /** Whether it selects groups by their filter too. */
    boolean namesTopics() {
        SharePattern share = SharePattern.parse(String.valueOf(topics.filter()));
        return share != null && !share.isNameOnly();
    }

    private boolean appliesTo(int qos) {
        return qos == ANY_QOS ? allows() || qosMask == EVERY_QOS : (qosMask & 1 << qos) != 0;
    }

    boolean allows() {
        return decision instanceof Decision.Allowed;
    }
}
