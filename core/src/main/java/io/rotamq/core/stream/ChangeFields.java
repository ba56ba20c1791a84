package io.rotamq.core.stream;

import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Change;
import io.rotamq.core.stream.model.GroupDefinition.Database;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A group's former filters and streams, its changes and its databases, as names and values of a
 * stored definition.
 */
final class ChangeFields {
    private static final String FORMER_FILTER = "former-filter";

    private static final String FORMER_STREAM = "former-stream";

    /** Joins the parts of a former stream. Only its key, which comes last, may contain it. */
    private static final String SEPARATOR = "\0";

    /** One for each change, followed by its ends. The filter comes last, as it may have spaces. */
    private static final String CHANGE = "change";

    private static final String ENDS = "change-ends";

    private static final String DATABASE = "database";

    private ChangeFields() {}

    static List<Map.Entry<String, String>> of(GroupDefinition group) {
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        group.formerFilters()
                .forEach(each -> fields.add(Map.entry(FORMER_FILTER, each.toString())));
        group.formerStreams().forEach(each -> fields.add(Map.entry(FORMER_STREAM, encode(each))));
        for (Change change : group.changes()) {
            fields.add(
                    Map.entry(
                            CHANGE,
                            "%s %s %s %s"
                                    .formatted(
                                            change.stream(),
                                            change.type().name(),
                                            change.retires(),
                                            change.filter())));
            if (change.isSealed()) {
                fields.add(
                        Map.entry(
                                ENDS,
                                change.ends().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(" "))));
            }
        }
        for (Database each : group.databases()) {
            List<String> parts = new ArrayList<>(List.of(each.id(), each.label()));
            parts.addAll(each.keys());
            fields.add(Map.entry(DATABASE, String.join(SEPARATOR, parts)));
        }
        return fields;
    }

    /** With one field of {@link #of}; other names change nothing. */
    static GroupDefinition apply(GroupDefinition to, String name, String value) {
        if (name.equals(FORMER_STREAM)) {
            return to.withFormerStream(decode(value));
        }
        if (name.equals(DATABASE)) {
            List<String> parts = List.of(value.split(SEPARATOR, -1));
            List<Database> all = new ArrayList<>(to.databases());
            all.add(new Database(parts.get(0), parts.get(1), parts.subList(2, parts.size())));
            return to.withDatabases(all);
        }
        List<TopicFilter> former = new ArrayList<>(to.formerFilters());
        List<Change> changes = new ArrayList<>(to.changes());
        if (name.equals(FORMER_FILTER)) {
            former.add(filter(value));
        } else if (name.equals(CHANGE)) {
            String[] words = value.split(" ", 4);
            changes.add(
                    new Change(
                            words[0],
                            filter(words[3]),
                            GroupType.valueOf(words[1]),
                            Boolean.parseBoolean(words[2]),
                            List.of(),
                            null));
        } else if (name.equals(ENDS) && !changes.isEmpty()) {
            List<Long> ends = Arrays.stream(value.split(" ")).map(Long::valueOf).toList();
            changes.add(changes.removeLast().sealedAt(ends));
        }
        return to.withChange(former, Change.of(changes));
    }

    private static String encode(FormerStream stream) {
        return String.join(
                SEPARATOR,
                Long.toString(stream.id()),
                stream.name(),
                Long.toString(stream.groupId()),
                stream.filter().toString(),
                stream.type().name(),
                Long.toString(stream.sealedAt()),
                String.join(" ", stream.lastJobs()),
                RoutingKeyText.of(stream.key()));
    }

    private static FormerStream decode(String value) {
        String[] parts = value.split(SEPARATOR, 8);
        return new FormerStream(
                Long.parseLong(parts[0]),
                parts[1],
                Optional.ofNullable(RoutingKeyText.parse(parts[7]))
                        .orElseThrow(IllegalArgumentException::new),
                Long.parseLong(parts[2]),
                filter(parts[3]),
                GroupType.valueOf(parts[4]),
                Long.parseLong(parts[5]),
                parts[6].isEmpty() ? List.of() : List.of(parts[6].split(" ")));
    }

    private static TopicFilter filter(String text) {
        return Optional.ofNullable(TopicFilter.parse(text))
                .orElseThrow(IllegalArgumentException::new);
    }
}
