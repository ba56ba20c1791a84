package io.rotamq.server.monitoring.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * A hypothetical publish, and the subscriber of interest.
 *
 * @param size bytes of payload
 * @param property a user property as {@code name=value}
 */
record ExplainQuery(
        String topic,
        @Nullable String client,
        @Nullable String publisher,
        int qos,
        boolean retain,
        int size,
        @Nullable String property) {
    private static final int MAX_SIZE = 16 << 20;
    private static final int MAX_STRING = 65_535;

    static ExplainQuery of(ApiRequest request, int maximumQos) throws ApiException {
        String topic = request.required("topic");
        if (topic.getBytes(UTF_8).length > MAX_STRING
                || TopicName.parse(topic.getBytes(UTF_8)) == null) {
            throw ApiRequest.invalid("topic", topic, "a topic name, without + or #");
        }
        if (topic.startsWith("$share/") || topic.startsWith("$queue/")) {
            throw ApiRequest.invalid(
                    "topic", topic, "the topic of a publish, without a share prefix");
        }
        String property = optional(request, "property");
        if (property != null
                && (property.indexOf('=') < 1 || property.getBytes(UTF_8).length > MAX_STRING)) {
            throw ApiRequest.invalid("property", property, "NAME=VALUE");
        }
        return new ExplainQuery(
                topic,
                optional(request, "client"),
                optional(request, "publisher"),
                request.number("qos", maximumQos, 0, maximumQos),
                request.flag("retain"),
                request.number("size", 0, 0, MAX_SIZE),
                property);
    }

    private static @Nullable String optional(ApiRequest request, String name) {
        return request.query(name).filter(text -> !text.isEmpty()).orElse(null);
    }

    ExplainQuery with(String otherTopic, @Nullable String otherPublisher) {
        return new ExplainQuery(otherTopic, client, otherPublisher, qos, retain, size, property);
    }

    Publish publish() {
        byte[] properties =
                property == null
                        ? Publish.NO_PROPERTIES
                        : UserProperties.append(Publish.NO_PROPERTIES, property.split("=", 2));
        return new Publish(
                TopicName.of(topic), new byte[size], qos, retain, false, 0, -1, properties);
    }
}
