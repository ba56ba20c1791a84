package io.rotamq.server.security.acl;

import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rules in force, numbered from 1: those of the file, then the runtime rules.
 *
 * @param denies whether what no rule allows is denied. It stays so once a runtime rule was added,
 *     so that removing the last one opens nothing
 */
public record Acl(List<AclRule> ofFile, List<RuntimeRule> runtime, boolean denies) {

    public static Acl of(List<AclRule> ofFile, AccessRecords records) {
        List<RuntimeRule> runtime = RuntimeRule.all(records);
        return new Acl(ofFile, runtime, !ofFile.isEmpty() || records.isUsed(AccessRecord.RULE));
    }

    /** Neighbours with the same permission may swap: whichever applies first, it decides alike. */
    public static Digest digest(List<AclRule> rules) {
        List<List<List<String>>> runs = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            if (i == 0 || rules.get(i).permission() != rules.get(i - 1).permission()) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(List.copyOf(new TreeMap<>(rules.get(i).texts()).values()));
        }
        return Digest.ofSets(runs);
    }

    public List<AclRule> rules() {
        return Stream.concat(ofFile.stream(), runtime.stream().map(RuntimeRule::rule)).toList();
    }

    public Authorizer authorizer() {
        return denies ? new AccessRules(rules()) : Authorizer.ALLOW_ALL;
    }

    /** The number of the rule that decides on a publish; 0 if none does. */
    public int ruleForPublish(Identity client, TopicName topic) {
        return rulesOf(client).ruleForPublish(topic);
    }

    /** The same, for a subscription. */
    public int ruleForSubscribe(Identity client, SubscriptionFilter filter) {
        return rulesOf(client).ruleForSubscribe(filter.shareName(), filter.filter());
    }

    /** The same, for joining a durable group. */
    public int ruleForDurable(Identity client, SubscriptionFilter group) {
        return rulesOf(client).ruleForDurable(group);
    }

    private ClientRules rulesOf(Identity client) {
        List<AclRule> rules = rules();
        return ClientRules.of(rules, IntStream.range(0, rules.size()).boxed().toList(), client);
    }
}
