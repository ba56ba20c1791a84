package io.rotamq.commands.delayed;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.WidthOption;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code rotamq delayed}. */
@Command(
        name = "delayed",
        description = "Lists and cancels messages published to $delayed/SECONDS/TOPIC.",
        addMethodSubcommands = false)
public final class DelayedCommand extends RemoteCommand {
    private static final String PATH = "/api/v1/delayed";

    private DelayedCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        return new DelayedCommand(context).withSubcommands("list", "cancel");
    }

    @Command(name = "list", description = "Lists delayed messages, the first due first.")
    int list(
            @Mixin JsonOptions api,
            @Mixin WidthOption width,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "FILTER",
                            description = "Only those whose TOPIC matches.",
                            defaultValue = "")
                    String filter,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description = "At most this many (default: 100).",
                            defaultValue = "100")
                    int limit) {
        return run(
                api,
                broker -> ListOptions.fetch(broker, PATH, Map.of("filter", filter), "items", limit),
                items(
                                width.listing().freeText("PREVIEW"),
                                "id",
                                "due",
                                "topic",
                                "publisher",
                                "qos",
                                "bytes",
                                "preview")
                        .andThen(this::footer));
    }

    private void footer(JsonNode page) {
        printLine(page.path("items").size() + " of " + page.path("stored-messages").asLong(0));
        JsonNode overdue = page.path("overdue-seconds");
        if (overdue.asLong(0) > 0) {
            context.warn(
                    "the oldest message is "
                            + Figures.time(overdue)
                            + " overdue: it waits for its subscribers, or for"
                            + " delayed.release-rate");
        }
    }

    @Command(
            name = "cancel",
            description = "Cancels delayed messages, which are then never published.")
    int cancel(
            @Mixin JsonOptions api,
            @Parameters(arity = "0..*", paramLabel = "ID", description = "Ids from the list.")
                    @Nullable List<String> ids,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "FILTER",
                            description = "Those whose TOPIC matches.",
                            defaultValue = "")
                    String filter,
            @Option(names = "--all", description = "Every delayed message.") boolean all,
            @Mixin DiscardOption discard) {
        if (Stream.of(ids != null, !filter.isEmpty(), all).filter(given -> given).count() != 1) {
            context.printError("give ids, --topic or --all");
            return ExitStatus.USAGE;
        }
        return run(
                api,
                broker ->
                        ids == null
                                ? discard.send(consent -> cancelMatching(broker, filter, consent))
                                : outcome(cancelEach(broker, ids), 0),
                this::printCancelled);
    }

    private static JsonNode outcome(long cancelled, long uncertain) {
        return JsonMapper.shared()
                .createObjectNode()
                .put("cancelled", cancelled)
                .put("uncertain", uncertain);
    }

    private void printCancelled(JsonNode outcome) {
        printLine(cancelled(outcome.path("cancelled").asLong()));
        long uncertain = outcome.path("uncertain").asLong();
        if (uncertain > 0) {
            context.warn(
                    "removed "
                            + uncertain
                            + " more, which may have been delivered: they were due before a"
                            + " restart, an election or a failed release");
        }
    }

    private JsonNode cancelMatching(
            AdminClient broker, String filter, DiscardOption.Consent consent)
            throws AdminClient.Failed {
        Map<String, String> query = new HashMap<>(consent.addTo(Map.of()));
        query.put(filter.isEmpty() ? "all" : "filter", filter.isEmpty() ? "true" : filter);
        long cancelled = 0;
        long uncertain = 0;
        while (true) {
            JsonNode answer = broker.delete(PATH, query);
            cancelled += answer.path("cancelled").asLong(0);
            uncertain += answer.path("uncertain").asLong(0);
            if (!answer.hasNonNull("next-cursor")) {
                return outcome(cancelled, uncertain);
            }
            context.err().println(cancelled(cancelled) + " so far");
            query.put("cursor", answer.path("next-cursor").asString());
        }
    }

    /** One that is released meanwhile must not keep the others from being cancelled. */
    private static long cancelEach(AdminClient broker, List<String> ids) throws AdminClient.Failed {
        AdminClient.Failed first = null;
        long cancelled = 0;
        for (String id : ids) {
            try {
                broker.delete(PATH + "/" + URLEncoder.encode(id, StandardCharsets.UTF_8), Map.of());
                cancelled++;
            } catch (AdminClient.Failed e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            String others = ids.size() == 1 ? "" : "; cancelled " + cancelled + " of " + ids.size();
            throw new AdminClient.Failed(first.getMessage() + others, first.status());
        }
        return cancelled;
    }

    private static String cancelled(long count) {
        return "Cancelled " + count + (count == 1 ? " delayed message" : " delayed messages");
    }
}
