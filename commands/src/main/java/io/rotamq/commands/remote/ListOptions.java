package io.rotamq.commands.remote;

import io.rotamq.commands.terminal.ExitStatus;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Search and limit of a command that reads a paged list. */
public final class ListOptions {
    private static final int PAGE = 1_000;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Only names that contain this, in any case.")
    private String search = "";

    @Option(names = "--limit", paramLabel = "N", description = "At most this many (default: all).")
    private int limit = Integer.MAX_VALUE;

    public boolean isSet() {
        return !search.isEmpty() || limit != Integer.MAX_VALUE;
    }

    /** Follows the cursors, and returns the last page with the array {@code key} of all pages. */
    public JsonNode fetch(
            AdminClient broker, String path, Map<String, String> parameters, String key)
            throws AdminClient.Failed {
        Map<String, String> query = new HashMap<>(parameters);
        query.put("search", search);
        return fetch(broker, path, query, key, limit);
    }

    /** The same for at most {@code limit} items, without a search. */
    public static JsonNode fetch(
            AdminClient broker, String path, Map<String, String> parameters, String key, int limit)
            throws AdminClient.Failed {
        if (limit < 1) {
            throw new AdminClient.Failed("--limit must be at least 1", ExitStatus.USAGE);
        }
        Map<String, String> query = new HashMap<>(parameters);
        ArrayNode items = JsonMapper.shared().createArrayNode();
        Set<JsonNode> unreachable = new LinkedHashSet<>();
        ObjectNode page = items.objectNode();
        do {
            query.put("limit", String.valueOf(Math.min(PAGE, limit - items.size())));
            broker.get(path, query).forEachEntry(page::set);
            page.path(key).forEach(items::add);
            page.path("unreachable").forEach(unreachable::add);
            query.put("cursor", page.path("next-cursor").asString(""));
        } while (page.hasNonNull("next-cursor") && items.size() < limit);
        page.putArray("unreachable").addAll(unreachable);
        return page.set(key, items);
    }

    public static String footer(JsonNode page) {
        return page.path("items").size() + " of " + page.path("total").asLong(0);
    }
}
