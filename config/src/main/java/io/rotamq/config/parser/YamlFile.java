package io.rotamq.config.parser;

import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Flattens a configuration file's nested mappings to dotted keys. It reads YAML nodes instead of
 * objects, because only nodes have line numbers.
 */
public final class YamlFile {
    /** Aliases let a small file expand enormously; this bounds the characters that are visited. */
    private static final int MAX_EXPANDED_MEBIBYTES = 8;

    private static final String MERGE = "<<";

    /** As in Compose files, top-level keys with this prefix only hold anchors. */
    private static final String EXTENSION = "x-";

    private final Path file;
    private long expanded;

    private YamlFile(Path file) {
        this.file = file;
    }

    /** The settings that the file assigns. */
    public static Map<Setting<?>, RawValue> read(Path file, Schema schema)
            throws ConfigurationException {
        return new YamlFile(file).assigned(schema);
    }

    private Map<Setting<?>, RawValue> assigned(Schema schema) throws ConfigurationException {
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        Optional<Node> root = YamlDocument.read(file);
        if (root.isPresent()) {
            if (!(root.get() instanceof MappingNode mapping)) {
                throw new ConfigurationException(
                        at(root.get()).describe() + ": the file is not a mapping of settings");
            }
            collect("", "", mapping, schema, assigned);
        }
        return assigned;
    }

    /**
     * Adds the settings that a mapping assigns.
     *
     * @param shown the prefix of keys in messages: empty, or {@code sharing.rules[2].}
     * @param prefix the prefix of keys in the schema: empty, or {@code backlog.}
     */
    private void collect(
            String shown,
            String prefix,
            MappingNode mapping,
            Schema schema,
            Map<Setting<?>, RawValue> assigned)
            throws ConfigurationException {
        for (NodeTuple tuple : merged(mapping)) {
            ScalarNode name = key(tuple);
            String key = prefix + name.getValue();
            Setting<?> setting = schema.find(key);
            boolean nested = tuple.getValueNode() instanceof MappingNode && schema.isSection(key);
            if (setting != null && !nested) {
                value(setting, shown + key, at(name), tuple.getValueNode())
                        .assignOnce(setting, assigned);
            } else if (schema.isSection(key)) {
                section(shown, key, name, tuple.getValueNode(), schema, assigned);
            } else if (!(shown + key).startsWith(EXTENSION)) {
                throw ConfigurationException.at(at(name), shown + key, schema.unknown(key));
            }
        }
    }

    /**
     * The entries of a mapping with its merge keys resolved: its own win, then those of earlier
     * sources. The library merges only under the core schema, which would turn names such as {@code
     * Null} into nulls.
     */
    private List<NodeTuple> merged(MappingNode mapping) throws ConfigurationException {
        List<NodeTuple> entries = new ArrayList<>();
        Map<String, Node> owners = new HashMap<>();
        Set<Node> visited = new HashSet<>();
        Deque<MappingNode> pending = new ArrayDeque<>(List.of(mapping));
        while (!pending.isEmpty()) {
            MappingNode source = pending.pop();
            if (!visited.add(source)) {
                continue;
            }
            for (NodeTuple tuple : source.getValue()) {
                String name = key(tuple).getValue();
                count(tuple.getKeyNode());
                if (name.equals(MERGE)) {
                    mergeSources(tuple).reversed().forEach(pending::push);
                } else if (owners.computeIfAbsent(Tokens.fold(name), _ -> source).equals(source)) {
                    entries.add(tuple);
                }
            }
        }
        return entries;
    }

    private List<MappingNode> mergeSources(NodeTuple merge) throws ConfigurationException {
        Node value = merge.getValueNode();
        List<MappingNode> sources = new ArrayList<>();
        for (Node item : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
            count(item);
            if (!(item instanceof MappingNode source)) {
                throw ConfigurationException.at(
                        at(merge.getKeyNode()), MERGE, "takes a mapping or a list of mappings");
            }
            sources.add(source);
        }
        return sources;
    }

    private ScalarNode key(NodeTuple tuple) throws ConfigurationException {
        if (tuple.getKeyNode() instanceof ScalarNode name) {
            return name;
        }
        throw new ConfigurationException(
                at(tuple.getKeyNode()).describe() + ": a key must be a plain name");
    }

    /** A mapping counts as a short line, so that a list of empty ones is bounded too. */
    private void count(Node node) throws ConfigurationException {
        expanded += node instanceof ScalarNode scalar ? scalar.getValue().length() + 1 : 16;
        if (expanded > MAX_EXPANDED_MEBIBYTES * NumericTypes.MIB) {
            throw new ConfigurationException(
                    file
                            + ": with its aliases expanded, the file exceeds the limit of "
                            + MAX_EXPANDED_MEBIBYTES
                            + " MiB");
        }
    }

    private void section(
            String shown,
            String key,
            ScalarNode name,
            Node value,
            Schema schema,
            Map<Setting<?>, RawValue> assigned)
            throws ConfigurationException {
        if (value instanceof MappingNode mapping) {
            collect(shown, key + ".", mapping, schema, assigned);
        } else if (!isEmpty(value)) { // a section with only comments is empty
            throw ConfigurationException.at(
                    at(name), shown + key, "is a section with settings below it, not a value");
        }
    }

    private RawValue value(Setting<?> setting, String shown, Origin origin, Node node)
            throws ConfigurationException {
        count(node);
        if (setting.type() instanceof EntryListType list) {
            return table(list, shown, origin, node);
        }
        if (isNull(node)) {
            throw wrongType(
                    setting,
                    shown,
                    origin,
                    setting.type() instanceof TopicFilterType
                            ? "has no value (an unquoted # begins a comment)"
                            : "has no value");
        }
        return switch (node) {
            case ScalarNode scalar -> new RawValue.Scalar(shown, scalar.getValue(), origin);
            case SequenceNode sequence when setting.type().list() ->
                    new RawValue.Scalar(shown, joined(setting, shown, sequence), origin);
            case SequenceNode sequence -> throw wrongType(setting, shown, origin, "is a list");
            default -> throw wrongType(setting, shown, origin, "is a mapping");
        };
    }

    private String joined(Setting<?> setting, String shown, SequenceNode sequence)
            throws ConfigurationException {
        List<String> items = new ArrayList<>();
        for (Node item : sequence.getValue()) {
            if (!(item instanceof ScalarNode scalar)) {
                throw wrongType(setting, shown, at(item), "has an item that is not a plain value");
            }
            count(item);
            items.add(scalar.getValue());
        }
        return String.join(setting.type().separator(), items);
    }

    private RawValue table(EntryListType list, String shown, Origin origin, Node node)
            throws ConfigurationException {
        List<RawValue.Entry> entries = new ArrayList<>();
        if (isEmpty(node)) {
            return new RawValue.Table(shown, entries, origin);
        }
        if (!(node instanceof SequenceNode sequence)) {
            throw ConfigurationException.at(
                    origin, shown, "is not a list; allowed: " + list.allowed());
        }
        for (Node item : sequence.getValue()) {
            count(item);
            String name = shown + "[" + (entries.size() + 1) + "]";
            if (!(item instanceof MappingNode mapping)) {
                throw ConfigurationException.at(
                        at(item), name, "is not a mapping; allowed: " + list.allowed());
            }
            Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
            collect(name + ".", "", mapping, list.entry(), assigned);
            entries.add(new RawValue.Entry(name, at(item), assigned));
        }
        return new RawValue.Table(shown, entries, origin);
    }

    private static ConfigurationException wrongType(
            Setting<?> setting, String shown, Origin origin, String problem) {
        return ConfigurationException.at(
                origin, shown, problem + "; allowed: " + setting.type().allowed());
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private Origin at(Node node) {
        return new Origin.FileLine(file, node.getStartMark().map(Mark::getLine).orElse(0) + 1);
    }

    /** Where a mapping or list is expected, YAML's other spellings of null cannot be text. */
    private static boolean isEmpty(Node node) {
        return isNull(node)
                || (node instanceof ScalarNode scalar && scalar.getValue().matches("~|Null|NULL"));
    }
}
