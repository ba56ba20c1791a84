package io.rotamq.config.sharing;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.port.OrAuto;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes a {@link GroupOption} for its flag, and for the API's schema, which forms read. */
public final class OptionHelp {
    private OptionHelp() {}

    /** The first sentence of the help as plain text, and what 0 means. */
    public static String summary(GroupOption<?> option) {
        return option.help()
                .replaceFirst("(?<=\\.) (?!0: ).*?(?= 0: |$)", "")
                .replaceAll("`|\\[|]\\(.*?\\)", "");
    }

    /** Empty unless they are the same for both kinds of group. */
    public static List<String> choices(GroupOption<?> option) {
        if (!(option.type().withoutAuto() instanceof OptionType.OneOf<?> type)
                || option.equals(GroupOption.STRATEGY)) {
            return List.of();
        }
        return Stream.concat(
                        Arrays.stream(type.constants().getEnumConstants())
                                .map(each -> each.name().toLowerCase(Locale.ROOT)),
                        takesAuto(option) ? Stream.of(OrAuto.AUTO) : Stream.empty())
                .toList();
    }

    private static boolean takesAuto(GroupOption<?> option) {
        return option.type() instanceof OptionType.Auto;
    }

    /** The properties of the OpenAPI schemas that hold options, by the name of the schema. */
    public static Map<String, Map<String, Object>> schemas() {
        Map<String, Map<String, Object>> schemas = new TreeMap<>();
        for (GroupOption<?> option : GroupOption.ALL) {
            String name =
                    switch (option.scope()) {
                        case BOTH -> "RetryOptions";
                        case DURABLE -> "DurableOptions";
                        default ->
                                option.key().startsWith("backlog.")
                                        ? "BacklogOptions"
                                        : "GroupOptions";
                    };
            schemas.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                    .put(leaf(option), schema(option));
        }
        return schemas;
    }

    /** The key without its section. */
    public static String leaf(GroupOption<?> option) {
        return option.key().substring(option.key().indexOf('.') + 1);
    }

    /** Without {@code default}, which generated clients would send with every change. */
    private static Map<String, Object> schema(GroupOption<?> option) {
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("title", option.label());
        boolean orAuto = takesAuto(option) && choices(option).isEmpty();
        schema.put("description", summary(option) + (orAuto ? " Or auto, the default." : ""));
        switch (option.type().withoutAuto()) {
            case OptionType.Flag() -> schema.put("type", "boolean");
            case OptionType.Count(int minimum, int maximum) -> {
                schema.put("type", takesAuto(option) ? List.of("integer", "string") : "integer");
                schema.put("minimum", minimum);
                schema.put("maximum", maximum);
            }
            default -> schema.put("type", "string");
        }
        if (!choices(option).isEmpty()) {
            schema.put("enum", choices(option));
        }
        // Not "default", which generated clients would send with every PATCH.
        schema.put("x-pool-default", OptionSettings.json(GroupOptions.DURABLE, option));
        return schema;
    }
}
