package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.declaration.Declaration;
import io.rotamq.config.parser.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Has the broker try all requests of a plan, which also tells what they would remove. */
final class BrokerCheck {
    private static final String PATH = "/api/v1/dry-run";

    private BrokerCheck() {}

    static void run(Plan plan, AdminClient broker)
            throws ConfigurationException, AdminClient.Failed {
        List<AdminRequest> requests = new ArrayList<>();
        List<Change> causes = new ArrayList<>();
        for (Change change : plan.changes()) {
            for (AdminRequest request : change.requests()) {
                // The access rules have a dry run of their own.
                if (!request.path().equals(AclPlanner.PATH)) {
                    requests.add(request);
                    causes.add(change);
                }
            }
        }
        if (requests.isEmpty()) {
            return;
        }
        JsonNode answer;
        try {
            answer = broker.post(PATH, Map.of("requests", requests));
        } catch (AdminClient.Failed e) {
            if (!e.isForbidden()) {
                throw e;
            }
            plan.goOnUnchecked(e.getMessage());
            return;
        }
        JsonNode accepted = answer.path("accepted");
        if (answer.has("refused")) {
            refuse(causes.get(accepted.size()), answer.at("/refused/error").asString(""));
        }
        for (int i = 0; i < accepted.size(); i++) {
            for (JsonNode loss : accepted.path(i).path("losses")) {
                if (!isCountedByPlan(causes.get(i), loss)) {
                    plan.givesUp(causes.get(i), loss.path("text").asString(""));
                }
            }
        }
    }

    /**
     * {@link Pruning} counts a stream's messages and a group's unfinished jobs without a dry run.
     */
    private static boolean isCountedByPlan(Change change, JsonNode loss) {
        return change.action().equals("delete")
                && (change.subject().startsWith("stream ") || loss.hasNonNull("group"));
    }

    private static void refuse(Change change, String problem)
            throws ConfigurationException, AdminClient.Failed {
        Declaration<?> cause = change.cause();
        if (cause != null) {
            throw cause.error(problem);
        }
        throw new AdminClient.Failed(
                "nothing was changed: cannot %s %s: %s"
                        .formatted(change.action(), change.subject(), problem),
                ExitStatus.FAILED);
    }
}
