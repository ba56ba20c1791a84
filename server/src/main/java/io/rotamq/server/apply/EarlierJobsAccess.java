package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.YamlText;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.security.acl.WorkerAccess;
import io.rotamq.server.security.acl.WorkerAccess.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Keeps a file from stopping a group whose filter changes. Its workers finish the earlier jobs
 * under the old filter, so they need access to that until the change has ended.
 */
final class EarlierJobsAccess {
    private final WorkerAccess before;
    private final WorkerAccess after;

    /**
     * @param next the runtime rules after the plan; null if it does not change them
     */
    EarlierJobsAccess(AdminClient broker, @Nullable List<AclRule> next)
            throws AdminClient.Failed, ConfigurationException {
        JsonNode acl = broker.get(AclPlanner.PATH, Map.of());
        boolean denies = acl.path("otherwise").asString("").equals("deny");
        List<AclRule> ofFile =
                AclPlanner.rules(
                        acl.path("items")
                                .valueStream()
                                .filter(each -> !each.hasNonNull("id"))
                                .toList());
        before = new WorkerAccess(AclPlanner.rules(acl.path("items").values()), denies);
        after =
                next == null
                        ? before
                        : new WorkerAccess(
                                Stream.concat(ofFile.stream(), next.stream()).toList(), true);
    }

    /** Refuses if the group has jobs under a filter that its workers could not subscribe to. */
    void check(BrokerState.Group group, SubscriptionFilter next, String outcome)
            throws AdminClient.Failed {
        for (SubscriptionFilter earlier : group.namesWithJobs()) {
            Optional<Client> worker =
                    earlier.equals(next) ? Optional.empty() : lockedOut(group, earlier, next);
            if (worker.isPresent()) {
                throw new AdminClient.Failed(
                        "%sgroup %s first has to finish its jobs on %s, which the access rules would not allow for %s. Keep a rule such as %s until the change has ended, or add --force if other workers do those jobs"
                                .formatted(
                                        outcome,
                                        next.shareName(),
                                        earlier.filter(),
                                        worker.get().describe(),
                                        rule(worker.get(), earlier)),
                        ExitStatus.FAILED);
            }
        }
    }

    private Optional<Client> lockedOut(
            BrokerState.Group group, SubscriptionFilter earlier, SubscriptionFilter next) {
        // Its rule is moved together with the group.
        Optional<Client> moved =
                after.allowed(next).stream()
                        .filter(each ->
                                before.allows(each, earlier) && !after.allows(each, earlier))
                        .findFirst();
        boolean stopsWorkers =
                after.allowed(earlier).isEmpty() && !before.allowed(earlier).isEmpty();
        return moved.or(() ->
                        group.hasWorkers() && !stopsWorkers
                                ? Optional.empty()
                                : after.lacking(next, earlier))
                .or(() ->
                        stopsWorkers
                                ? before.allowed(earlier).stream().findFirst()
                                : Optional.empty());
    }

    /** The opposite mistake, which can be mended at leisure: the later jobs wait. */
    Optional<String> warning(SubscriptionFilter present, SubscriptionFilter next) {
        return after.lacking(present, next)
                .map(worker ->
                        "the access rules do not allow the new filter of group %s for %s; its workers need a rule such as %s"
                                .formatted(
                                        next.shareName(), worker.describe(), rule(worker, next)));
    }

    private static String rule(Client client, SubscriptionFilter group) {
        List<String> fields = new ArrayList<>();
        if (client.user() == null) {
            fields.add("anonymous: true");
        } else if (!client.user().equals("*")) {
            fields.add("user: " + YamlText.scalar(client.user()));
        }
        if (!client.id().equals("*")) {
            fields.add("client: " + YamlText.scalar(client.id()));
        }
        fields.add("topic: " + YamlText.scalar(group.toString()));
        return "{" + String.join(", ", fields) + "}";
    }
}
