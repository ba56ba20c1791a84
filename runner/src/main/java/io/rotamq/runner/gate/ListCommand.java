package io.rotamq.runner.gate;

import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.Checkpoint;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq gate list}. */
@Command(name = "list", description = "List stopped devices and why they stopped.")
final class ListCommand extends AbstractStoreCommand {
    private static final int MAX_LIMIT = 1_000_000;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "The most devices to list. Default: ${DEFAULT-VALUE}.")
    private int limit = 1000;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    void run(JdbcStore store) {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("--limit is 1 to " + MAX_LIMIT + ", not " + limit);
        }
        List<Checkpoint> found = store.stopped(limit + 1);
        List<Checkpoint> stopped =
                found.stream().sorted(Comparator.comparing(Checkpoint::key)).limit(limit).toList();
        boolean more = found.size() > limit;
        if (json) {
            printJson(stopped, more);
        } else if (stopped.isEmpty()) {
            print("No device is stopped.");
        } else {
            printTable(stopped);
        }
        if (more) {
            warn("more devices are stopped: raise --limit");
        }
    }

    private void printTable(List<Checkpoint> stopped) {
        int width = stopped.stream().mapToInt(c -> c.key().device().length()).reduce(6, Math::max);
        String format = "%-" + width + "s  %10s  %10s  %6s  %s";
        print(format.formatted("DEVICE", "GENERATION", "NEXT", "PARKED", "REASON"));
        for (Checkpoint c : stopped) {
            Object next = c.next() == Checkpoint.UNKNOWN ? "unknown" : c.next();
            print(
                    format.formatted(
                            c.key().device(),
                            c.key().generation(),
                            next,
                            c.parked(),
                            c.stopReason()));
        }
    }

    private void printJson(List<Checkpoint> stopped, boolean more) {
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        ArrayNode items = page.putArray("items");
        for (Checkpoint c : stopped) {
            items.addObject()
                    .put("device", c.key().device())
                    .put("generation", c.key().generation())
                    .put("next", c.next() == Checkpoint.UNKNOWN ? null : Long.valueOf(c.next()))
                    .put("parked", c.parked())
                    .put("reason", c.stopReason());
        }
        spec.commandLine().getOut().println(page.put("more", more).toPrettyString());
    }
}
