package io.rotamq.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.admin.trace.Trace;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.plaingroup.strategy.RoutingKeys;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Asks a node to remove the payloads of a purged key from its traces. A payload whose key cannot be
 * told goes too.
 *
 * @param rule the text of the rule that gives a message its key
 * @param filters the topics of the purged streams
 * @param streams those among them that store their messages by this rule
 */
record TracedKey(String key, String rule, List<String> filters, List<String> streams) {
    /** Returns the number of payloads. */
    int removeFrom(Tracer tracer) {
        Predicate<Trace.Kept> matcher = new Matcher(this);
        return tracer.all().stream().mapToInt(each -> each.removePayloads(matcher)).sum();
    }

    private static final class Matcher implements Predicate<Trace.Kept> {
        private final TracedKey wanted;
        private final RoutingKeys keys;
        private final boolean isInPayload;
        private final List<TopicFilter> filters;

        Matcher(TracedKey wanted) {
            RoutingKey rule = Objects.requireNonNull(RoutingKeyText.parse(wanted.rule()));
            this.wanted = wanted;
            this.keys = new RoutingKeys(rule);
            this.isInPayload = rule instanceof RoutingKey.Json;
            this.filters =
                    wanted.filters().stream()
                            .map(TopicFilter::parse)
                            .filter(Objects::nonNull)
                            .toList();
        }

        /** The message itself, or the original of a dead letter or of a rejected message. */
        @Override
        public boolean test(Trace.Kept kept) {
            // The broker's properties follow the publisher's, so the last of a name counts.
            Map<String, String> added = new HashMap<>();
            UserProperties.decode(kept.message().properties())
                    .forEach(each -> added.put(each.name(), each.value()));
            String topic = kept.message().topic().toString().replaceFirst("^\\$delayed/[^/]*/", "");
            return hasKey(kept, added, topic, kept.publisher())
                    || hasKey(
                            kept,
                            added,
                            added.getOrDefault("original-topic", ""),
                            added.getOrDefault("original-publisher", ""));
        }

        private boolean hasKey(
                Trace.Kept kept, Map<String, String> added, String name, String publisher) {
            TopicName topic = TopicName.parse(name.getBytes(UTF_8));
            if (topic == null || filters.stream().noneMatch(each -> each.matches(topic))) {
                return false;
            }
            byte[] payload = kept.message().payload();
            byte[] properties = kept.message().properties();
            boolean missing = keys.isMissingIn(topic, properties, payload);
            if (missing && publisher.isEmpty()) {
                // A delivery from a stream names no publisher, but the key that it was stored with.
                return !wanted.streams().contains(added.getOrDefault("stream", ""))
                        || wanted.key().equals(added.get("key"));
            }
            Publish original = new Publish(topic, payload, 0, false, false, 0, -1, properties);
            return (missing && isInPayload && !kept.whole())
                    || wanted.key()
                            .equals(
                                    keys.keyOf(
                                            new Message(original, new Publisher(publisher), 0, 0)));
        }
    }
}
