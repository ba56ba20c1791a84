package io.rotamq.server.apply;

import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Plans what becomes of the groups and streams that the file does not have. */
final class Pruning {
    private final Plan plan;
    private final Plan.Consent consent;

    Pruning(Plan plan, Plan.Consent consent) {
        this.plan = plan;
        this.consent = consent;
    }

    void group(BrokerState.Group present) {
        SubscriptionFilter group = present.definition().group();
        String subject = "group " + group.shareName();
        if (!consent.prune()) {
            plan.keep(subject);
            return;
        }
        plan.prune(group);
        List<String> details = new ArrayList<>(List.of("filter: " + group.filter()));
        details.addAll(loss(subject, present.unfinished(), "unfinished job"));
        StreamDefinition rest = plan.catalog().find(present.stream()).orElseThrow().without(group);
        plan.reduceTo(plan.catalog().with(rest));
        boolean streamStays = plan.isDeclared(rest.name()) && !present.changing();
        if (!streamStays && plan.state().endsWithItsGroups(rest)) {
            remove(rest);
        }
        // The route of groups would delete the stream together with its last group.
        boolean keepsStream = streamStays && plan.state().endsWithItsGroups(rest);
        plan.add(
                new Change(
                        "delete", subject, details, List.of(deletion(present, keepsStream)), null));
    }

    private static AdminRequest deletion(BrokerState.Group group, boolean keepsStream) {
        String share = group.definition().share();
        String filter = group.definition().filter().toString();
        if (keepsStream) {
            String path = Plan.path(group.stream()) + "/subscriptions/" + encoded(share);
            return AdminRequest.delete(path, Map.of("filter", filter));
        }
        return AdminRequest.delete(BrokerState.GROUP, Map.of("share", share, "filter", filter));
    }

    private static String encoded(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    void streams() {
        List<StreamDefinition> unlisted =
                new ArrayList<>(
                        plan.catalog().streams().stream().filter(this::isUnlisted).toList());
        if (!consent.prune()) {
            unlisted.forEach(each -> plan.keep("stream " + each.name()));
            return;
        }
        // One can go only after another whose rejected messages it keeps.
        for (int left = Integer.MAX_VALUE; unlisted.size() < left; ) {
            left = unlisted.size();
            unlisted.removeIf(this::delete);
        }
    }

    private boolean isUnlisted(StreamDefinition stream) {
        return !plan.isDeclared(stream.name())
                && !plan.state().isConfigured(stream.name())
                && !StreamFields.isTheBrokers(stream)
                && stream.groups().isEmpty();
    }

    /** False if something else has to go first. */
    private boolean delete(StreamDefinition stream) {
        String name = stream.name();
        String subject = "stream " + name;
        BrokerState.Group reader = plan.readers(name).findFirst().orElse(null);
        if (reader != null) {
            plan.warn(
                    "%s is not pruned while group %s is leaving it; apply the file again after that"
                            .formatted(subject, reader.definition().share()));
            return true;
        }
        if (!remove(stream)) {
            return false;
        }
        List<String> details = loss(subject, plan.state().messages(name), "message");
        plan.add(
                new Change(
                        "delete",
                        subject,
                        details,
                        List.of(AdminRequest.delete(Plan.path(name), Map.of())),
                        null));
        return true;
    }

    /** False if it has to stay, because it keeps the dead letters of another stream. */
    private boolean remove(StreamDefinition stream) {
        try {
            plan.reduceTo(plan.catalog().without(stream.name()));
            return true;
        } catch (StreamException needed) {
            return false;
        }
    }

    private List<String> loss(String subject, long count, String noun) {
        if (count == 0) {
            return List.of();
        }
        String amount =
                count < 0
                        ? noun + "s that cannot be counted now"
                        : count + " " + noun + (count == 1 ? "" : "s");
        plan.lose(subject + " has " + amount);
        return List.of("gives up " + amount);
    }
}
