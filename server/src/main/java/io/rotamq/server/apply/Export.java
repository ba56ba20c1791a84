package io.rotamq.server.apply;

import io.rotamq.config.declaration.DeclarationFile;
import io.rotamq.config.declaration.DeclaredGroup;
import io.rotamq.config.parser.YamlText;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.durablegroup.change.RetiredStreams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Writes the file from which {@code apply} makes the same groups, streams and access rules. It
 * leaves out defaults, what the configuration file declares, and what the broker makes by itself.
 */
record Export(BrokerState state, List<AclRule> acl) {

    String yaml() {
        Catalog catalog = state.catalog();
        StringBuilder yaml = new StringBuilder();
        List<Map<String, ?>> groups = new ArrayList<>();
        state.groups().stream()
                .filter(each -> !each.configured())
                .sorted(
                        Comparator.comparing((BrokerState.Group each) -> each.definition().share())
                                .thenComparing(each -> each.definition().filter().toString()))
                .forEach(each -> groups.add(group(each, catalog)));
        yaml.append(groups.isEmpty() ? "groups: []\n" : "");
        section("groups", groups, yaml);
        section(
                "streams",
                catalog.streams().stream()
                        .filter(this::isListed)
                        .map(StreamFields::withoutDefaults)
                        .toList(),
                yaml);
        section("acl", acl.stream().map(DeclarationFile::withoutDefaults).toList(), yaml);
        return yaml.toString();
    }

    private boolean isListed(StreamDefinition stream) {
        if (state.isConfigured(stream.name()) || StreamFields.isOwnedByItsGroup(stream)) {
            return false;
        }
        boolean untouched =
                stream.retention().equals(Retention.FOREVER) || RetiredStreams.isRetired(stream);
        return !StreamFields.isTheBrokers(stream) || !untouched || !stream.groups().isEmpty();
    }

    private Map<String, ?> group(BrokerState.Group group, Catalog catalog) {
        GroupDefinition definition = group.definition().withoutUnusedAffinity();
        StreamDefinition stream = catalog.find(group.stream()).orElseThrow();
        boolean own = !state.isConfigured(stream.name()) && StreamFields.isOwnedByItsGroup(stream);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("name", definition.share());
        fields.put("filter", definition.filter().toString());
        // Otherwise a new group might be given one of the other streams.
        if (!own || catalog.allCovering(definition.filter()).size() > 1 || hasNamesake(group)) {
            fields.put("stream", stream.name());
        }
        Map<String, String> ofStream = own ? ofStream(stream, definition.type()) : Map.of();
        fields.putAll(
                withoutDefaults(
                        ofStream, DeclaredGroup.texts(definition.type(), definition.options())));
        if (!own && stream.defaultType() != GroupType.SHARED) {
            fields.putIfAbsent(DeclaredGroup.TYPE, definition.type().label());
        }
        Map<String, String> admission = state.admission(definition.group());
        admission.entrySet().removeAll(BrokerState.defaultAdmission().entrySet());
        fields.putAll(admission);
        return fields;
    }

    private boolean hasNamesake(BrokerState.Group group) {
        String name = group.definition().share();
        return state.groups().stream()
                        .filter(each -> each.definition().share().equals(name))
                        .count()
                > 1;
    }

    private static Map<String, String> ofStream(StreamDefinition stream, GroupType type) {
        Map<String, Object> needed = StreamFields.withoutDefaults(stream);
        if (type == GroupType.KEY_SHARED) {
            needed.put(StreamOption.KEY.key(), StreamOptions.describe(stream.key()));
        }
        Map<String, String> fields = new LinkedHashMap<>();
        DeclaredGroup.OF_STREAM.stream()
                .map(StreamOption::key)
                .filter(needed::containsKey)
                .forEach(key -> fields.put(key, String.valueOf(needed.get(key))));
        return fields;
    }

    /** The given options, and those of the others whose value would not follow from them. */
    static Map<String, String> withoutDefaults(
            Map<String, String> given, Map<String, String> options) {
        Map<String, String> plain = DeclaredGroup.defaults(given::containsKey);
        Map<String, String> defaults =
                DeclaredGroup.defaults(key ->
                        given.containsKey(key)
                                || !Objects.equals(options.get(key), plain.get(key)));
        Map<String, String> fields = new LinkedHashMap<>(given);
        fields.putAll(options);
        fields.entrySet().removeAll(defaults.entrySet());
        return fields;
    }

    private static void section(
            String name, List<? extends Map<String, ?>> entries, StringBuilder yaml) {
        if (entries.isEmpty()) {
            return;
        }
        yaml.append(yaml.isEmpty() ? "" : "\n").append(name).append(":\n");
        for (Map<String, ?> entry : entries) {
            String indent = "  - ";
            String open = "";
            for (Map.Entry<String, ?> field : entry.entrySet()) {
                String[] path = field.getKey().split("\\.", 2);
                if (path.length == 2 && !path[0].equals(open)) {
                    yaml.append(indent).append(path[0]).append(":\n");
                    open = path[0];
                }
                yaml.append(indent).append(path.length == 2 ? "  " + path[1] : path[0]);
                yaml.append(": ").append(value(field.getValue())).append('\n');
                indent = "    ";
            }
        }
    }

    private static String value(Object value) {
        return value instanceof List<?> items
                ? items.stream().map(Export::value).collect(Collectors.joining(", ", "[", "]"))
                : YamlText.scalar(value.toString());
    }
}
