package io.rotamq.server.security.acl;

import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The ACL as an authorizer: the first match decides, and the default is to deny. Each client's
 * rules are resolved once and cached.
 *
 * <p>Thread-safe. Two loops may resolve the same client at once, which is harmless.
 */
public final class AccessRules implements Authorizer {

    private static final int KEPT = 65_536;

    private final List<AclRule> rules;

    /** Rule indexes by literal user name, and under {@code *} those with a pattern. */
    private final Map<String, List<Integer>> byUser = new HashMap<>();

    private final AtomicReferenceArray<@Nullable ClientRules> kept =
            new AtomicReferenceArray<>(KEPT);

    AccessRules(List<AclRule> rules) {
        this.rules = rules;
        for (int i = 0; i < rules.size(); i++) {
            String user = rules.get(i).user().pattern();
            byUser.computeIfAbsent(user.contains("*") ? "*" : user, _ -> new ArrayList<>()).add(i);
        }
    }

    /** Everything is allowed if there are no rules. */
    public static Authorizer of(List<AclRule> rules) {
        return rules.isEmpty() ? Authorizer.ALLOW_ALL : new AccessRules(rules);
    }

    @Override
    public Decision publish(Identity client, TopicName topic) {
        return rulesFor(client).publish(topic);
    }

    @Override
    public Decision subscribe(Identity client, TopicFilter filter) {
        return rulesFor(client).subscribe(null, filter);
    }

    @Override
    public Decision join(Identity client, String shareName, TopicFilter filter) {
        return rulesFor(client).subscribe(shareName, filter);
    }

    @Override
    public Decision joinDurable(Identity client, SubscriptionFilter group, int qos) {
        return rulesFor(client).joinDurable(group);
    }

    @Override
    public Decision receive(Identity client, TopicName topic) {
        return rulesFor(client).receive(topic);
    }

    @Override
    public boolean decidesByName() {
        return true;
    }

    private ClientRules rulesFor(Identity client) {
        int hash = client.clientId().hashCode();
        int slot = (hash ^ hash >>> 16) & KEPT - 1;
        ClientRules known = kept.get(slot);
        if (known == null || !known.client().equals(client)) {
            Set<Integer> candidates = new TreeSet<>(byUser.getOrDefault("*", List.of()));
            candidates.addAll(byUser.getOrDefault(client.username(), List.of()));
            known = ClientRules.of(rules, candidates, client);
            kept.set(slot, known);
        }
        return known;
    }
}
