package io.rotamq.server.security.acl;

import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.SecuritySettings.Action;
import io.rotamq.config.settings.SecuritySettings.Permission;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SharePattern;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.mqtt.topic.TopicPattern;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The ACL rules that apply to one client, with the placeholders filled in. */
final class ClientRules {
    private static final Decision NO_RULE = new Decision.Denied("no rule allows it");
    private static final TopicPattern EVERYTHING = TopicPattern.of("#");
    private static final int MAX_CACHED_TOPIC_BYTES = 256;

    private final Identity client;
    private final List<TopicRule> publishRules = new ArrayList<>();
    private final List<TopicRule> receiveRules = new ArrayList<>();
    private final List<SubscribeRule> subscribeRules = new ArrayList<>();

    /** Publishers repeat their topics. A race is benign: any value here is an allowed topic. */
    private @Nullable TopicName lastAllowed;

    private ClientRules(Identity client) {
        this.client = client;
    }

    Identity client() {
        return client;
    }

    private record TopicRule(TopicFilter filter, Decision decision, int number) {}

    private record SubscribeRule(
            @Nullable SharePattern share, TopicPattern topics, Decision decision, int number) {
        /** Whether it is about this group by name, or about everything. */
        boolean names(String shareName, TopicPattern asked) {
            return share == null ? topics.equals(EVERYTHING) : appliesTo(shareName, asked);
        }

        boolean allows() {
            return decision instanceof Decision.Allowed;
        }

        boolean isNameOnly() {
            return share != null && share.isNameOnly();
        }

        /** A denial applies on any overlap, or a wider filter would evade it. */
        boolean appliesTo(@Nullable String shareName, TopicPattern asked) {
            if (share != null && (shareName == null || !share.matchesName(shareName))) {
                return false;
            }
            return isNameOnly() || (allows() ? topics.covers(asked) : topics.overlaps(asked));
        }
    }

    /** The candidates are the ascending indexes of the rules that may concern the client. */
    static ClientRules of(List<AclRule> all, Iterable<Integer> candidates, Identity client) {
        ClientRules rules = new ClientRules(client);
        for (int i : candidates) {
            AclRule rule = all.get(i);
            if (isFor(rule, client.username()) && rule.client().matches(client.clientId())) {
                for (String topic : topics(rule, client)) {
                    rules.add(rule, topic, i + 1);
                }
            }
        }
        return rules;
    }

    private void add(AclRule rule, String topic, int number) {
        TopicFilter filter = TopicFilter.parse(topic);
        if (filter == null) {
            return;
        }
        Decision decision =
                rule.permission() == Permission.ALLOW
                        ? Decision.ALLOWED
                        : new Decision.Denied("denied by access rule " + number);
        SharePattern share = SharePattern.parse(filter.toString());
        if (share == null && rule.action() != Action.SUBSCRIBE) {
            publishRules.add(new TopicRule(filter, decision, number));
        }
        if (share == null && rule.action() != Action.PUBLISH) {
            receiveRules.add(new TopicRule(filter, decision, number));
        }
        if (rule.action() != Action.PUBLISH) {
            TopicPattern topics =
                    share == null ? TopicPattern.of(filter.toString()) : share.topics();
            subscribeRules.add(new SubscribeRule(share, topics, decision, number));
        }
    }

    Decision publish(TopicName topic) {
        if (topic.equals(lastAllowed)) {
            return Decision.ALLOWED;
        }
        Decision decision = decision(firstMatch(publishRules, topic));
        if (decision instanceof Decision.Allowed && topic.length() <= MAX_CACHED_TOPIC_BYTES) {
            lastAllowed = topic;
        }
        return decision;
    }

    Decision receive(TopicName topic) {
        return decision(firstMatch(receiveRules, topic));
    }

    int ruleForPublish(TopicName topic) {
        TopicRule rule = firstMatch(publishRules, topic);
        return rule == null ? 0 : rule.number();
    }

    private static Decision decision(@Nullable TopicRule rule) {
        return rule == null ? NO_RULE : rule.decision();
    }

    private static @Nullable TopicRule firstMatch(List<TopicRule> rules, TopicName topic) {
        for (int i = 0; i < rules.size(); i++) {
            TopicRule rule = rules.get(i);
            if (rule.filter().matches(topic)) {
                return rule;
            }
        }
        return null;
    }

    /** {@code shareName} is null for a subscription that is not shared. */
    Decision subscribe(@Nullable String shareName, TopicFilter filter) {
        SubscribeRule rule = firstMatch(shareName, filter);
        return rule == null ? NO_RULE : rule.decision();
    }

    /** Besides the topics, a durable group needs a rule on {@code $share/…} or on {@code #}. */
    Decision joinDurable(SubscriptionFilter group) {
        Decision reading = subscribe(group.shareName(), group.filter());
        if (reading instanceof Decision.Denied) {
            return reading;
        }
        SubscribeRule rule = firstNaming(group);
        return rule != null && (rule.allows() || rule.share() != null)
                ? rule.decision()
                : Decision.unnamed(group);
    }

    int ruleForDurable(SubscriptionFilter group) {
        SubscribeRule rule = firstMatch(group.shareName(), group.filter());
        if (rule != null && rule.allows()) {
            rule = firstNaming(group);
        }
        return rule == null ? 0 : rule.number();
    }

    private @Nullable SubscribeRule firstNaming(SubscriptionFilter group) {
        String shareName = String.valueOf(group.shareName());
        TopicPattern asked = TopicPattern.of(group.filter().toString());
        return subscribeRules.stream()
                .filter(rule -> rule.names(shareName, asked))
                .findFirst()
                .orElse(null);
    }

    int ruleForSubscribe(@Nullable String shareName, TopicFilter filter) {
        SubscribeRule rule = firstMatch(shareName, filter);
        return rule == null ? 0 : rule.number();
    }

    /**
     * Allowing {@code $share/name/#} overrides later denials of that group, but leaves the topics
     * to the other rules: permission to use a share name is not permission to read everything.
     */
    private @Nullable SubscribeRule firstMatch(@Nullable String shareName, TopicFilter filter) {
        TopicPattern asked = TopicPattern.of(filter.toString());
        boolean nameAllowed = false;
        for (SubscribeRule rule : subscribeRules) {
            if (!rule.appliesTo(shareName, asked)) {
                continue;
            }
            if (rule.allows() && rule.isNameOnly()) {
                nameAllowed = true;
            } else if (rule.allows() || rule.share() == null || !nameAllowed) {
                return rule;
            }
        }
        return null;
    }

    private static boolean isFor(AclRule rule, @Nullable String user) {
        return user == null
                ? rule.user().equals(Glob.ANY)
                : !rule.anonymous() && rule.user().matches(user);
    }

    /** A rule's topic filter for this client. */
    private static List<String> topics(AclRule rule, Identity client) {
        String topic = rule.topic();
        boolean ofUser = topic.contains("%u");
        boolean ofClient = topic.contains("%c");
        String user = client.username();
        if (ofUser && user == null) {
            return List.of();
        }
        boolean usable =
                (!ofUser || isOneLevel(user)) && (!ofClient || isOneLevel(client.clientId()));

        String filled = fill(topic, user == null ? "" : user, client.clientId());
        if (!usable) {
            // # alone would not match a first level that begins with $.
            return rule.permission() == Permission.ALLOW
                    ? List.of()
                    : List.of("#", filled.split("/", 2)[0] + "/#");
        }
        // A client must not reach the broker's topics by calling itself $SYS or $share.
        boolean escapes = isReserved(filled) && !isReserved(topic);
        return escapes && rule.permission() == Permission.ALLOW ? List.of() : List.of(filled);
    }

    private static boolean isReserved(String topic) {
        return topic.startsWith("$")
                && (topic.startsWith("$SYS/") || SharePattern.hasSharePrefix(topic));
    }

    /**
     * A name that would add levels or wildcards to the topic could reach other clients' topics. For
     * such a name, an allowing rule matches nothing and a denying rule matches everything.
     */
    private static boolean isOneLevel(@Nullable String name) {
        return name != null
                && !name.isEmpty()
                && name.chars().noneMatch(c -> c == '/' || c == '+' || c == '#');
    }

    /** Substitutes in one pass, so that a placeholder inside a name stays literal. */
    private static String fill(String topic, String user, String client) {
        StringBuilder filled = new StringBuilder();
        for (int i = 0; i < topic.length(); i++) {
            if (topic.startsWith("%u", i) || topic.startsWith("%c", i)) {
                filled.append(topic.charAt(i + 1) == 'u' ? user : client);
                i++;
            } else {
                filled.append(topic.charAt(i));
            }
        }
        return filled.toString();
    }
}
