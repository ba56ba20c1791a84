package io.rotamq.server.group.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.port.OrAuto;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The texts of a runtime rule in the store and in etcd.
 *
 * <p>Before feature level 3, {@code auto} was written as the value that it starts from. It is still
 * stored so, because an upgrade must not turn it into a limit that trims a backlog. A limit of
 * exactly that value is stored with a mark.
 */
final class RuleRecord {

    private static final String MARK = "fixed:";

    /** How {@code auto} is stored, by the key of the option. */
    private static final Map<String, String> AUTO =
            GroupOption.ALL.stream()
                    .filter(option -> option.type() instanceof OptionType.Auto)
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    GroupOption::key,
                                    option ->
                                            OptionSettings.json(GroupOptions.DEFAULTS, option)
                                                    .toString()));

    private RuleRecord() {}

    static Map<String, String> encode(SharingRule rule) {
        Map<String, String> texts = rule.texts();
        AUTO.forEach((key, auto) -> texts.computeIfPresent(key, (_, text) -> encode(text, auto)));
        return texts;
    }

    private static String encode(String text, String auto) {
        if (text.equals(auto)) {
            return MARK + text;
        }
        return text.equals(OrAuto.AUTO) ? auto : text;
    }

    static SharingRule decode(Map<String, String> stored) throws ConfigurationException {
        Map<String, String> texts = new LinkedHashMap<>(stored);
        AUTO.forEach((key, auto) -> texts.computeIfPresent(key, (_, text) -> decode(text, auto)));
        return SharingRule.runtime(texts);
    }

    private static String decode(String text, String auto) {
        if (text.equals(auto)) {
            return OrAuto.AUTO;
        }
        return text.startsWith(MARK) ? text.substring(MARK.length()) : text;
    }
}
