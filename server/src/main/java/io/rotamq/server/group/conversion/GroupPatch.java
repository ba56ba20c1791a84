package io.rotamq.server.group.conversion;

import io.rotamq.config.settings.StreamOptions;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A partial update of a durable group, which may use the words of a plain group. */
public final class GroupPatch {
    private GroupPatch() {}

    /** The group with the options that the request names. All others are unchanged. */
    public static GroupDefinition apply(
            GroupDefinition old, StreamDefinition stream, Map<?, ?> request)
            throws StreamException {
        GroupDefinition next =
                StreamOptions.group(StreamOptions.describe(old), normalize(request, stream));
        if (!next.group().equals(old.group()) || !next.start().equals(old.start())) {
            throw StreamException.invalid(
                    "share, filter and start cannot be changed here; rotamq groups set NAME"
                            + " --filter gives a group another filter, and seek moves it");
        }
        return next.withPaused(old.paused());
    }

    /**
     * The same for a change that will be stored. A type without an affinity keeps it unused, but
     * cannot be given one.
     */
    public static GroupDefinition toStore(
            Streams streams, GroupDefinition old, StreamDefinition stream, Map<?, ?> request)
            throws StreamException {
        GroupDefinition next = apply(old, stream, request);
        if (old.change() != null && old.changed().type() == GroupType.KEY_SHARED) {
            return next;
        }
        if (request.containsKey(GroupOption.AFFINITY.key())) {
            refuseUnusedAffinity(next);
        }
        // A node of 1.2.0 would refuse every further change of the stream.
        return streams.allNodesHave(NodeRecord.FEATURE_LEVEL) ? next : next.withoutUnusedAffinity();
    }

    public static void refuseUnusedAffinity(GroupDefinition stated) throws StreamException {
        if (!stated.equals(stated.withoutUnusedAffinity())) {
            throw StreamException.invalid(
                    stated.group() + ": " + stated.type().refusalOfAffinity());
        }
    }

    /** Turns {@code strategy} into {@code type}, and says why other such options do not apply. */
    static Map<String, @Nullable Object> normalize(Map<?, ?> request, StreamDefinition stream)
            throws StreamException {
        Map<String, @Nullable Object> options = new LinkedHashMap<>();
        request.forEach((key, value) -> options.put(String.valueOf(key), value));
        Object key = options.remove("key");
        if (key != null
                && !StreamOptions.stream(StreamOptions.describe(stream), Map.of("key", key))
                        .key()
                        .equals(stream.key())) {
            throw StreamException.conflict(
                    "key: belongs to stream %s, which keeps it; move a group to another key with rotamq groups set NAME --key KEY"
                            .formatted(stream.name()));
        }
        for (String name : options.keySet()) {
            refuseIfPlainOnly(name);
        }
        if (options.containsKey("strategy")) {
            if (options.containsKey("type")) {
                throw StreamException.invalid(
                        "strategy: is another name for type; give one of them");
            }
            Object strategy = options.remove("strategy");
            options.put("type", strategy == null ? null : typeOf(strategy.toString(), stream));
        }
        return options;
    }

    private static void refuseIfPlainOnly(String name) throws StreamException {
        String reason =
                switch (name.split("\\.", 2)[0]) {
                    case "backlog" ->
                            "a durable group has no backlog limits; set the retention of its"
                                    + " stream";
                    case "offline-members" ->
                            "a durable group gives messages only to connected workers, and keeps"
                                    + " the others";
                    case "initial-pick" -> "only the plain strategy sticky has it";
                    case "partitions", "retention" -> "is an option of the stream";
                    case "paused" -> "use pause and resume";
                    default ->
                            GroupOption.keysIn(GroupOption.Scope.PLAIN).contains(name)
                                    ? "only plain groups have this option"
                                    : null;
                };
        if (reason != null) {
            throw StreamException.invalid(name + ": " + reason);
        }
    }

    private static String typeOf(String text, StreamDefinition stream) throws StreamException {
        for (GroupSettings.StrategyName strategy : GroupSettings.StrategyName.values()) {
            if (Tokens.fold(strategy.name()).equals(Tokens.fold(text.strip()))) {
                GroupType type = Equivalence.typeOf(strategy);
                boolean ownKey =
                        type == GroupType.KEY_SHARED
                                && strategy != GroupSettings.StrategyName.KEY_SHARED;
                if (ownKey
                        && Equivalence.lostOrder(GroupSettings.Choice.of(strategy), stream)
                                != null) {
                    throw StreamException.conflict(
                            "strategy: %s cannot be had, since stream %s has the key %s; use key_shared"
                                    .formatted(
                                            text,
                                            stream.name(),
                                            StreamOptions.describe(stream.key())));
                }
                return type.label();
            }
        }
        return text;
    }
}
