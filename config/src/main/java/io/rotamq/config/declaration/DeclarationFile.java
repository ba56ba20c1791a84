package io.rotamq.config.declaration;

import io.rotamq.config.lint.Lint;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.settings.StreamSettings;
import io.rotamq.core.stream.model.StreamDefinition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The file of {@code rotamq apply}, checked as far as that is possible without a broker. A section
 * that the file does not have is null, and an empty list declares that there is nothing.
 *
 * @param warnings about values that are valid but probably unintended, each with its line
 */
public record DeclarationFile(
        @Nullable List<Declaration<DeclaredGroup>> groups,
        @Nullable List<Declaration<StreamDefinition>> streams,
        @Nullable List<Declaration<AclRule>> acl,
        List<String> warnings) {

    private static final Setting<List<RawValue.Entry>> GROUPS =
            section("groups", DeclaredGroup.SCHEMA);
    private static final Setting<List<RawValue.Entry>> STREAMS =
            section(
                    "streams",
                    schemaOf(StreamSettings.STREAMS).with(DeclaredGroup.flagsOf(StreamOption.ALL)));
    private static final Setting<List<RawValue.Entry>> ACL =
            section("acl", schemaOf(SecuritySettings.ACL));
    private static final List<Setting<?>> SECTIONS = List.of(GROUPS, STREAMS, ACL);

    private interface Reader<T> {
        T read(RawValue.Entry entry) throws ConfigurationException;
    }

    private static Setting<List<RawValue.Entry>> section(String key, Schema entry) {
        return Setting.of(key, new EntryListType(entry), "", "");
    }

    private static Schema schemaOf(Setting<List<RawValue.Entry>> section) {
        return ((EntryListType) section.type()).entry();
    }

    /** Fails at the first mistake, and names its line. */
    public static DeclarationFile read(Path file) throws ConfigurationException {
        Map<Setting<?>, RawValue> assigned = YamlFile.read(file, Schema.of(SECTIONS));
        if (assigned.isEmpty()) {
            throw new ConfigurationException(
                    file + ": the file has none of groups, streams and acl");
        }
        Values values = Values.of(assigned);
        var groups = read(values, GROUPS, DeclaredGroup::of, group -> "group " + group.group());
        if (groups != null) {
            refuseNamesakes(groups);
        }
        var streams =
                read(values, STREAMS, DeclarationFile::stream, each -> "stream " + each.name());
        var acl = read(values, ACL, SecuritySettings::runtimeRule, DeclarationFile::describe);
        Lint.checkLists(values, List.of(GROUPS, STREAMS, ACL));
        return new DeclarationFile(groups, streams, acl, values.warnings());
    }

    /** A second group of one name is mostly a copied entry whose name was forgotten. */
    private static void refuseNamesakes(List<Declaration<DeclaredGroup>> groups)
            throws ConfigurationException {
        Map<String, Declaration<DeclaredGroup>> byName = new HashMap<>();
        for (Declaration<DeclaredGroup> group : groups) {
            Declaration<DeclaredGroup> first = byName.putIfAbsent(group.value().name(), group);
            if (first != null
                    && (first.value().stream() == null || group.value().stream() == null)) {
                throw group.error(
                        "group %s is declared twice, first at %s; if you mean two groups of that name, write the stream of each"
                                .formatted(
                                        group.value().name(), first.entry().origin().describe()));
            }
        }
    }

    private static <T> @Nullable List<Declaration<T>> read(
            Values values,
            Setting<List<RawValue.Entry>> section,
            Reader<T> reader,
            Function<T, String> identity)
            throws ConfigurationException {
        if (!values.isSet(section)) {
            return null;
        }
        Map<String, Declaration<T>> all = new LinkedHashMap<>();
        for (RawValue.Entry entry : values.get(section)) {
            Declaration<T> declared =
                    new Declaration<>(reader.read(entry), entry, schemaOf(section));
            String name = identity.apply(declared.value());
            Declaration<T> earlier = all.put(name, declared);
            if (earlier != null) {
                throw declared.error(
                        name
                                + " is declared twice, first at "
                                + earlier.entry().origin().describe());
            }
        }
        return List.copyOf(all.values());
    }

    private static StreamDefinition stream(RawValue.Entry entry) throws ConfigurationException {
        StreamDefinition stream = StreamOptions.stream(entry);
        if (!stream.groups().isEmpty()) {
            throw new Declaration<>(stream, entry, schemaOf(STREAMS))
                    .error(
                            "subscriptions: in this file, list them under groups, each with stream:"
                                    + " "
                                    + stream.name());
        }
        return stream;
    }

    /** Names an access rule by all of its fields that differ from their defaults. */
    public static String describe(AclRule rule) {
        Map<String, String> texts = rule.texts();
        return "access rule %s %s %s%s%s%s"
                .formatted(
                        texts.get("permission"),
                        texts.get("action"),
                        rule.topic(),
                        rule.anonymous() ? " for anonymous clients" : "",
                        rule.user().equals(Glob.ANY) ? "" : " for user " + rule.user().pattern(),
                        rule.client().equals(Glob.ANY)
                                ? ""
                                : " for client " + rule.client().pattern());
    }

    /** The fields of an access rule that a file needs, in the order of the reference. */
    public static Map<String, String> withoutDefaults(AclRule rule) {
        Map<String, String> fields = new LinkedHashMap<>();
        schemaOf(ACL)
                .settings()
                .forEach((key, setting) -> {
                    String text = Objects.requireNonNull(rule.texts().get(key));
                    if (setting.equals(SecuritySettings.ACL_TOPIC)
                            || !text.equals(setting.defaultText())) {
                        fields.put(key, text);
                    }
                });
        return fields;
    }
}
