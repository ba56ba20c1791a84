package io.rotamq.config.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes the {@linkplain StreamOption options of streams} for the API's schema and for forms.
 */
public final class StreamOptionViews {
    private static final String TOP = "StreamOptions";

    private StreamOptionViews() {}

    /** The properties of the OpenAPI schemas that hold them, by the name of the schema. */
    public static Map<String, Map<String, Object>> schemas() {
        Map<String, Map<String, Object>> schemas = new TreeMap<>();
        Map<String, Object> top = schemas.computeIfAbsent(TOP, _ -> new LinkedHashMap<>());
        for (StreamOption<?> option : StreamOption.ALL) {
            String section = option.section();
            String name =
                    section.isEmpty()
                            ? TOP
                            : section.substring(0, 1).toUpperCase(Locale.ROOT)
                                    + section.substring(1);
            schemas.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                    .put(option.leaf(), schema(option));
            if (!section.isEmpty()) {
                top.put(section, Map.of("$ref", "#/components/schemas/" + name));
            }
        }
        return schemas;
    }

    /** Without {@code default}, which generated clients would send with every change. */
    private static Map<String, Object> schema(StreamOption<?> option) {
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("description", option.help());
        schema.put(
                "type",
                switch (option.kind()) {
                    case FILTERS -> "array";
                    case INTEGER -> "integer";
                    case FLAG -> "boolean";
                    case NUMBER_OR_WORD -> List.of("string", "integer");
                    default -> "string";
                });
        if (option.kind() == StreamOption.Kind.FILTERS) {
            schema.put("items", Map.of("type", "string"));
        }
        if (!option.choices().isEmpty()) {
            schema.put("enum", option.choices());
        }
        return schema;
    }

    /** What a form needs to ask for an option. */
    public static Map<String, Object> field(StreamOption<?> option) {
        Map<String, Object> field = new LinkedHashMap<>();
        field.put("key", option.key());
        field.put("section", option.section());
        field.put("label", option.label());
        field.put("help", option.help());
        field.put(
                "type",
                switch (option.kind()) {
                    case TOPIC, NUMBER_OR_WORD -> "text";
                    default -> option.kind().name().toLowerCase(Locale.ROOT);
                });
        field.put("default", option.setting().defaultText());
        field.put("allowed", option.setting().type().allowed());
        field.put("fixed", option.isFixed());
        field.put("required", option.isRequired());
        if (!option.choices().isEmpty()) {
            field.put("choices", option.choices());
        }
        StreamOption<?> needs = option.needs();
        if (needs != null) {
            field.put("needs", needs.key());
        }
        return field;
    }
}
