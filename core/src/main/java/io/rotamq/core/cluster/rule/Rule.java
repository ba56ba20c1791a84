package io.rotamq.core.cluster.rule;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.Map;

/**
 * A rule of share groups that was set while running, as the registry has it.
 *
 * @param share pattern over the share names
 * @param filter pattern over the topic filters
 * @param texts what it states, by the names of its settings
 */
public record Rule(String share, String filter, Map<String, String> texts) {
    public Rule {
        texts = Map.copyOf(texts);
    }

    static Rule of(RegistryKey.OfRule key, String value) {
        return new Rule(key.sharePattern(), key.filterPattern(), RecordFields.parse(value).all());
    }

    String key() {
        return key(share, filter);
    }

    static String key(String share, String filter) {
        return new RegistryKey.OfRule(share, filter).text();
    }

    String value() {
        RecordFields facts = new RecordFields();
        texts.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(each -> facts.with(each.getKey(), each.getValue()));
        return facts.toString();
    }
}
