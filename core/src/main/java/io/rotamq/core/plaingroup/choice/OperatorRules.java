package io.rotamq.core.plaingroup.choice;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.SharingSettings.GroupRules;
import org.jspecify.annotations.Nullable;

/**
 * The operator's rules for one group, and what they leave to workers: an option that a rule names
 * wins over their choice, which wins over the default.
 */
public record OperatorRules(GroupRules rules, String shareName, String filter) {
    public GroupSettings settings(@Nullable ClientChoice choice) {
        GroupSettings base = rules.settingsOf(shareName, filter);
        if (choice == null) {
            return base;
        }
        StrategyName strategy = base.choice().strategy();
        RoutingKey chosenKey = choice.key();
        RoutingKey key =
                chosenKey == null || names(GroupOption.KEY) ? base.choice().key() : chosenKey;
        if (!names(GroupOption.STRATEGY)) {
            strategy = choice.type().strategy(strategy);
        }
        return new GroupSettings(
                base.rule(),
                new GroupSettings.Choice(strategy, base.choice().initialPick(), key),
                base.offlineWorkers(),
                base.backlog(),
                base.maximumWorkers(),
                base.options().with(GroupOption.STRATEGY, strategy).with(GroupOption.KEY, key));
    }

    /**
     * The choice that a request makes. A key that the operator has thought of stays its default.
     */
    public ClientChoice choose(ChoiceRequest.Asked asked, long time, String clientId) {
        RoutingKey key = asked.key();
        if (key == null
                && asked.type() == ChosenType.KEY_SHARED
                && !names(GroupOption.STRATEGY)
                && !names(GroupOption.KEY)
                && settings(null).options().isDefault(GroupOption.KEY)) {
            key = RoutingKey.BY_KEY_PROPERTY;
        }
        return new ClientChoice(asked.type(), key, time, clientId);
    }

    public boolean names(GroupOption<?> option) {
        return rules.ruleNaming(shareName, filter, option) != null;
    }

    /** Why the group has its {@code strategy} or its {@code key}, for operators. */
    public String origin(GroupOption<?> option, @Nullable ClientChoice choice) {
        String rule = rules.ruleNaming(shareName, filter, option);
        boolean ofKey = option.equals(GroupOption.KEY);
        if (choice == null || (ofKey && choice.key() == null)) {
            return rule == null ? "the default" : "rule " + rule;
        }
        if (rule == null) {
            return "chosen by client " + choice.clientId();
        }
        RoutingKey key = ofKey ? choice.key() : null;
        ChoiceRequest.Asked asked = new ChoiceRequest.Asked(choice.type(), key);
        GroupSettings inForce = settings(choice);
        boolean agrees =
                key == null ? asked.isTypeMetBy(inForce) : key.equals(inForce.choice().key());
        return agrees
                ? "rule " + rule
                : "rule %s, over %s, which client %s chose"
                        .formatted(
                                rule,
                                key == null ? choice.type().label() : RoutingKeyText.of(key),
                                choice.clientId());
    }
}
