package io.rotamq.core.worker.progress;

import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Database;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A worker's statement in SUBSCRIBE of the database to which it writes. All jobs of a key must
 * reach one database, so a group remembers which has which keys, and refuses any other for them.
 */
public final class DatabaseClaim {
    /** What every node of a cluster needs. */
    public static final int FEATURE_LEVEL = 6;

    /** Its value is an id, and after a space a label. */
    private static final String DATABASE = "rotamq-database";

    private static final String REPLACES = "rotamq-replace-database";
    private static final int MAX_ID_LENGTH = 64;
    private static final int MAX_LABEL_LENGTH = 200;

    /** Of all databases of a group. It bounds the group's record, and the time of a check. */
    private static final int MAX_LENGTH = 16_384;

    private final String id;
    private final String label;
    private final List<String> keys;
    private final List<String> replaced;

    private DatabaseClaim(String value, List<UserProperty> properties) {
        String[] words = value.split(" ", 2);
        id = words[0];
        label = words.length == 1 ? "" : shortened(words[1]);
        keys = KeyFilter.of(values(properties, "key-filter")).globs();
        replaced = values(properties, REPLACES);
    }

    /** Null if the worker names no database. */
    public static @Nullable DatabaseClaim of(List<UserProperty> properties) {
        List<String> values = values(properties, DATABASE);
        return values.isEmpty() ? null : new DatabaseClaim(values.getFirst(), properties);
    }

    private static List<String> values(List<UserProperty> properties, String name) {
        return properties.stream()
                .filter(each -> each.name().equals(name))
                .map(UserProperty::value)
                .toList();
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_LABEL_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_LABEL_LENGTH));
    }

    /**
     * The catalog in which the group has this database; an equal one if it has it already.
     *
     * @param hasWorkers whether a group has other workers, which may write to a replaced database
     * @throws StreamException if another database has some of the worker's keys
     */
    public Catalog applyTo(
            Catalog catalog, SubscriptionFilter name, Predicate<GroupDefinition> hasWorkers)
            throws StreamException {
        if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
            throw StreamException.invalid(
                    DATABASE + " must begin with an id of 1 to " + MAX_ID_LENGTH + " characters");
        }
        GroupDefinition group = find(catalog, name).orElse(null);
        if (group == null) {
            return catalog;
        }
        List<Database> all = databases(group, hasWorkers);
        if (all.equals(group.databases())) {
            return catalog;
        }
        StreamDefinition stream = catalog.serving(group.group()).orElseThrow();
        return catalog.with(stream.with(group.withDatabases(all)));
    }

    /** The group that has this name, or will have it after a change. */
    public Optional<GroupDefinition> find(Catalog catalog, SubscriptionFilter name) {
        return catalog.serving(name)
                .flatMap(stream -> stream.group(name))
                .or(() -> catalog.reserving(name));
    }

    private List<Database> databases(GroupDefinition group, Predicate<GroupDefinition> hasWorkers)
            throws StreamException {
        // Only key_shared heeds key filters.
        List<String> wanted = group.type() == GroupType.KEY_SHARED ? keys : List.of();
        KeyFilter filter = KeyFilter.of(wanted);
        List<Database> all = new ArrayList<>();
        for (Database each : group.databases()) {
            if (each.id().equals(id)) {
                all.add(new Database(id, each.label(), union(each.keys(), wanted)));
            } else if (!filter.overlaps(KeyFilter.of(each.keys()))) {
                all.add(each);
            } else if (!replaced.contains(each.id()) || hasWorkers.test(group)) {
                throw refusal(each);
            } else {
                all.addAll(without(each, filter));
            }
        }
        if (all.stream().noneMatch(each -> each.id().equals(id))) {
            all.add(new Database(id, label, wanted));
        }
        return bounded(all);
    }

    private static List<String> union(List<String> first, List<String> second) {
        Set<String> both = new LinkedHashSet<>(first);
        both.addAll(second);
        return first.isEmpty() || second.isEmpty() ? List.of() : List.copyOf(both);
    }

    /** What is left of a database that gives these keys up; empty if nothing. */
    private static List<Database> without(Database database, KeyFilter taken) {
        List<String> left =
                database.keys().stream()
                        .filter(glob -> !taken.overlaps(KeyFilter.of(List.of(glob))))
                        .toList();
        return left.isEmpty()
                ? List.of()
                : List.of(new Database(database.id(), database.label(), left));
    }

    private static List<Database> bounded(List<Database> all) throws StreamException {
        int length = 0;
        for (Database each : all) {
            length += each.id().length() + each.label().length();
            length += each.keys().stream().mapToInt(glob -> glob.length() + 1).sum();
        }
        if (length <= MAX_LENGTH) {
            return all;
        }
        if (all.size() > 1) {
            throw StreamException.conflict(
                    "the group has too many databases and key filters; use fewer, or divide the"
                            + " keys among several groups");
        }
        return List.of(new Database(all.getFirst().id(), all.getFirst().label(), List.of()));
    }

    private StreamException refusal(Database other) {
        String remedy =
                replaced.contains(other.id())
                        ? "To replace it, first stop the group's other workers"
                        : "Give all runners that database, or key filters that do not overlap. To"
                                + " move to this one for good, stop the others and add"
                                + " --replace-database "
                                + other.id();
        return StreamException.conflict(
                "the group writes to another database, with the id %s%s. %s"
                        .formatted(
                                other.id(),
                                other.label().isEmpty() ? "" : ": " + other.label(),
                                remedy));
    }
}
