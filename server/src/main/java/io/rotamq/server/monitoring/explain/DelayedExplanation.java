package io.rotamq.server.monitoring.explain;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.stream.delay.DelayedTopic;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Joins the explanations of a {@code $delayed} topic and of its target. */
final class DelayedExplanation {
    /** What refuses the publish itself. Anything else only holds its release back. */
    private static final List<String> FINAL =
            List.of(DropReason.NOT_AUTHORIZED.label(), DropReason.CONTROL_CHARACTERS.label());

    private DelayedExplanation() {}

    static boolean isRefusal(JsonNode explanation) {
        return explanation.path("text").asString("").equals(ExplanationView.REFUSED);
    }

    /**
     * @param stored of the whole topic, which is not refused
     */
    static ObjectNode of(DelayedTopic topic, ObjectNode stored, ObjectNode released) {
        released.set("topic", stored.path("topic"));
        boolean refused = isRefusal(released);
        if (refused && FINAL.contains(released.at("/excluded/0/reason").asString(""))) {
            return released;
        }
        String text =
                "It would be stored for %s s, and then published to %s. If it were due now: %s%s"
                        .formatted(
                                topic.seconds(),
                                topic.target(),
                                refused
                                        ? "It would wait until it is no longer refused."
                                        : released.path("text").asString(""),
                                isSubscribed(stored)
                                        ? " Subscribers of the $delayed topic would get it at once."
                                        : "");
        return released.put("delay", topic.seconds()).put("text", text);
    }

    private static boolean isSubscribed(JsonNode explanation) {
        return explanation.hasNonNull("stored")
                || List.of("deliveries", "subscribers", "groups").stream()
                        .anyMatch(field -> !explanation.path(field).isEmpty());
    }
}
