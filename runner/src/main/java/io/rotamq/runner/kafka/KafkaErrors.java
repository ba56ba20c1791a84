package io.rotamq.runner.kafka;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Says what an exception of Kafka's client means, in words that do not vary between tries. */
record KafkaErrors(String servers, String topic) {
    /** Whether Kafka has refused records for what they are. */
    static boolean isContent(Exception error) {
        return error instanceof InvalidRecordException
                || error instanceof InvalidTimestampException
                || error instanceof RecordBatchTooLargeException
                // The client has no type for the neighbours of an invalid record.
                || String.valueOf(error.getMessage()).contains("invalid records");
    }

    static boolean isUnknownHost(Exception error) {
        return rootMessage(error).contains("No resolvable bootstrap urls");
    }

    static String ofRecord(Exception error) {
        return "Kafka refuses the record: " + rootMessage(error);
    }

    /** For a producer that could not be made. */
    static String ofSettings(Exception error) {
        // The parser of JAAS quotes what it does not understand, which may be the password.
        String parser = "org.apache.kafka.common.security.JaasConfig";
        if (causes(error).stream()
                .flatMap(each -> Stream.of(each.getStackTrace()))
                .anyMatch(frame -> frame.getClassName().equals(parser))) {
            return "--kafka-config: sasl.jaas.config must have the form: MODULE required"
                    + " username=\"...\" password=\"...\";";
        }
        List<Throwable> causes = causes(error);
        if (error instanceof IllegalArgumentException
                && String.valueOf(error.getMessage()).startsWith("--")) {
            return String.valueOf(error.getMessage());
        }
        // The outermost only says that the producer could not be constructed.
        String own = String.valueOf(causes.get(Math.min(1, causes.size() - 1)).getMessage());
        String root = rootMessage(error);
        return "--kafka-config: " + (own.contains(root) ? own : own + ": " + root);
    }

    /** For a fault that is no record's. */
    String outage(Exception error) {
        if (isUnknownHost(error)) {
            return "cannot reach Kafka at " + servers + ": unknown host";
        }
        for (Throwable cause : causes(error).reversed()) {
            String text =
                    switch (cause) {
                        case UnknownTopicOrPartitionException _ ->
                                "Kafka has no topic " + topic + "; create it";
                        case AuthorizationException _ ->
                                "Kafka does not let this user write to the topic " + topic;
                        case SslAuthenticationException _ ->
                                "TLS to Kafka failed: " + rootMessage(error);
                        case AuthenticationException _ ->
                                "Kafka refuses the login: " + cause.getMessage();
                        case TimeoutException _ ->
                                ("Kafka at %s does not answer for the topic %s; it is down or short"
                                                + " of replicas, or needs another"
                                                + " security.protocol")
                                        .formatted(servers, topic);
                        default -> null;
                    };
            if (text != null) {
                return text;
            }
        }
        return error instanceof IllegalArgumentException
                        || String.valueOf(error.getMessage()).contains("construct")
                ? ofSettings(error)
                : "Kafka: " + rootMessage(error);
    }

    private static String rootMessage(Throwable error) {
        Throwable root = causes(error).getLast();
        return Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
    }

    private static List<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(16).toList();
    }
}
