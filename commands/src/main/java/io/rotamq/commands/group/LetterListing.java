package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ListOptions;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Reads a list of dead letters. A command holds the whole list in memory, so payloads are cut. */
public final class LetterListing {
    private static final int MAX_PAYLOAD = 1_024;

    @Option(
            names = "--whole-payloads",
            description = "With --json, list each payload whole, and not only its first KiB.")
    private boolean whole;

    public JsonNode fetch(AdminClient broker, String path, Map<String, String> selection, int limit)
            throws AdminClient.Failed {
        Map<String, String> query = new HashMap<>(selection);
        if (!whole) {
            query.put("max-payload", String.valueOf(MAX_PAYLOAD));
        }
        return ListOptions.fetch(broker, path, query, "items", limit);
    }
}
