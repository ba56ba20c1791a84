package io.rotamq.commands.remote;

import io.rotamq.commands.terminal.Confirmation;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * How a command gets consent to what it destroys. On a terminal it shows the broker's count and
 * asks, and the broker then destroys no more than that. A script is refused with the count.
 */
public final class DiscardOption {
    private static final String PARAMETER = "discard";

    @Option(
            names = {"--discard", "-y", "--yes"},
            description = "Go ahead without asking, whatever this gives up.")
    private boolean discard;

    /** For a command in which {@code --discard} names what to discard. */
    public static final class Yes {
        @Option(
                names = {"-y", "--yes"},
                description = "With --discard all: go ahead without asking.")
        private boolean yes;

        public JsonNode send(Request request) throws AdminClient.Failed {
            return DiscardOption.send(yes, "--yes", request);
        }
    }

    /** Sends a request that may destroy something. */
    @FunctionalInterface
    public interface Request {
        JsonNode send(Consent consent) throws AdminClient.Failed;
    }

    /**
     * What a request may destroy.
     *
     * @param value of the query parameter; empty for the route's default
     * @param count what the person has confirmed, for work that takes several requests
     */
    public record Consent(String value, long count) {
        public Consent(String value) {
            this(value, Long.MAX_VALUE);
        }

        public Map<String, String> addTo(Map<String, String> query) {
            Map<String, String> all = new HashMap<>(query);
            if (!value.isEmpty()) {
                all.put(PARAMETER, value);
            }
            return all;
        }

        /** The path may have a query already. */
        public String addTo(String path) {
            String query = AdminClient.query(addTo(Map.of()));
            return path + (path.contains("?") ? query.replace('?', '&') : query);
        }
    }

    /** Whether the command may destroy without a count. */
    public boolean isGiven() {
        return discard;
    }

    public JsonNode send(Request request) throws AdminClient.Failed {
        return send(discard, "--discard", request);
    }

    /** For what can be undone: a script needs no consent. */
    public JsonNode sendUndoable(Request request) throws AdminClient.Failed {
        return send(discard || Confirmation.ofTerminal().isEmpty(), "--discard", request);
    }

    private static JsonNode send(boolean given, String flag, Request request)
            throws AdminClient.Failed {
        if (given) {
            return request.send(new Consent("true"));
        }
        Consent consent = new Consent("false");
        while (true) {
            try {
                return request.send(consent);
            } catch (AdminClient.Failed refusal) {
                JsonNode problem = refusal.problem();
                if (!problem.has("confirm")) {
                    throw refusal;
                }
                if (Confirmation.ofTerminal().isEmpty()) {
                    throw withoutTerminal(problem, flag);
                }
                confirm(Table.escapeControls(problem.path("question").asString("")));
                long count = problem.at("/losses/0/count").asLong(-1);
                consent =
                        new Consent(
                                problem.path("confirm").asString(""),
                                count < 0 ? Long.MAX_VALUE : count);
            }
        }
    }

    private static AdminClient.Failed withoutTerminal(JsonNode problem, String flag) {
        String losses =
                problem.path("losses")
                        .valueStream()
                        .map(loss -> loss.path("text").asString(""))
                        .collect(Collectors.joining(", and "));
        return new AdminClient.Failed(
                "nothing was changed: this would give up "
                        + Table.escapeControls(losses)
                        + "; to go ahead, add "
                        + flag,
                ExitStatus.FAILED);
    }

    /** Fails unless a person at a terminal agrees. */
    public static void confirm(String question) throws AdminClient.Failed {
        Confirmation terminal = Confirmation.ofTerminal().orElse(null);
        if (terminal == null) {
            throw new AdminClient.Failed(
                    "nothing was changed. " + question + " To go ahead, add --discard",
                    ExitStatus.FAILED);
        }
        if (!terminal.ask(question + " Go on?")) {
            throw new AdminClient.Failed("nothing was changed", ExitStatus.FAILED);
        }
    }
}
