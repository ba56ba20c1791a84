package io.rotamq.commands.terminal;

import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.port.OrAuto;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The options of a group, one to a row. */
public final class OptionTable {
    private final Map<String, String> values = new LinkedHashMap<>();
    private final GroupOptions defaults;

    /** From a group's view in the API. */
    public OptionTable(JsonNode group) {
        defaults = group.hasNonNull("stream") ? GroupOptions.DURABLE : GroupOptions.DEFAULTS;
        flatten("", group.path("settings"));
        group.path("automatic").forEach(key -> values.replace(key.asString(""), OrAuto.AUTO));
    }

    private void flatten(String prefix, JsonNode options) {
        options.forEachEntry((key, value) -> {
            if (value.isObject()) {
                flatten(prefix + key + ".", value);
            } else if (!key.equals("rule")) {
                values.put(prefix + key, value.asString(""));
            }
        });
    }

    public OptionTable only(Collection<String> keys) {
        values.keySet().retainAll(keys);
        return this;
    }

    /** Keeps those that differ from their default, and that the group's other rows do not show. */
    public OptionTable changed() {
        values.keySet().removeAll(List.of("strategy", "key", "paused"));
        GroupOption.ALL.forEach(option -> values.remove(option.key(), standard(option)));
        return this;
    }

    private String standard(GroupOption<?> option) {
        return option.type() instanceof OptionType.Auto
                ? OrAuto.AUTO
                : OptionSettings.json(defaults, option).toString();
    }

    /** After an empty line; nothing if there are none. */
    public void print(PrintWriter out) {
        if (!values.isEmpty()) {
            Table table = new Table("OPTION", "VALUE");
            values.forEach((key, value) -> table.add(key, value.isEmpty() ? "-" : value));
            out.println();
            table.print(out);
        }
    }
}
