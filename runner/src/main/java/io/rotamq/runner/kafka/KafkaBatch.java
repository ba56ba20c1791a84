package io.rotamq.runner.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends one batch and waits for Kafka's answers, which come on the producer's thread. */
final class KafkaBatch {
    /** Headers with this prefix are ours, so a publisher cannot imitate them. */
    private static final String PREFIX = "rotamq-";

    private static final List<String> HEADERS =
            List.of("topic", "id", "time", "publisher", "content-type", "after-dead-letter");
    private static final List<String> HEADER_NAMES =
            HEADERS.stream().map(name -> PREFIX + name).toList();

    private final Producer<byte[], byte[]> producer;
    private final String topic;
    private final boolean stampsWhenSent;
    private final KafkaErrors errors;
    private final Thread caller = Thread.currentThread();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    KafkaBatch(
            Producer<byte[], byte[]> producer,
            String topic,
            boolean stampsWhenSent,
            KafkaErrors errors) {
        this.producer = producer;
        this.topic = topic;
        this.stampsWhenSent = stampsWhenSent;
        this.errors = errors;
    }

    /** Whether the producer is of no further use. */
    boolean hasFailed() {
        return failure.get() != null;
    }

    Outcome send(List<Job> jobs) {
        AtomicReferenceArray<@Nullable Outcome> answers = new AtomicReferenceArray<>(jobs.size());
        try {
            // A send that has waited in vain reports that to its callback, and returns normally.
            for (int i = 0; i < jobs.size() && !hasFailed(); i++) {
                int index = i;
                producer.send(
                        record(jobs.get(i)), (_, error) -> answers.set(index, answered(error)));
            }
            if (!hasFailed()) {
                producer.flush();
            }
        } catch (InterruptException e) {
            throw e;
        } catch (KafkaException | IllegalStateException e) {
            failure.compareAndSet(null, e);
        }
        Exception first = failure.get();
        if (first != null && KafkaErrors.isContent(first)) {
            return new Outcome.Dead(KafkaErrors.ofRecord(first));
        }
        // What has been written behind a missing record is written again, so that it ends in order.
        List<Outcome> outcomes = new ArrayList<>(jobs.size());
        Outcome missing = null;
        for (int i = 0; i < jobs.size(); i++) {
            Outcome answer = missing == null ? answers.get(i) : missing;
            if (answer == null) {
                missing = new Outcome.Unavailable(errors.outage(Objects.requireNonNull(first)));
                answer = missing;
            }
            outcomes.add(answer);
        }
        return new Outcome.Each(outcomes);
    }

    /** Null if the record has to be sent again. */
    private @Nullable Outcome answered(@Nullable Exception error) {
        if (error == null) {
            return Outcome.DONE;
        }
        if (error instanceof RecordTooLargeException) {
            return new Outcome.Dead(KafkaErrors.ofRecord(error));
        }
        if (failure.compareAndSet(null, error) && !Thread.currentThread().equals(caller)) {
            // Here, before the producer's thread sends the records that wait behind this one.
            producer.close(Duration.ZERO);
        }
        return null;
    }

    private ProducerRecord<byte[], byte[]> record(Job job) {
        Instant time = stampsWhenSent ? null : job.time();
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(
                        topic,
                        null,
                        time == null ? null : time.toEpochMilli(),
                        Objects.requireNonNullElse(job.key(), job.topic()).getBytes(UTF_8),
                        job.payload());
        Headers headers = record.headers();
        for (int i = 0; i < HEADERS.size(); i++) {
            String value = job.metadata().get(HEADERS.get(i));
            if (value != null) {
                headers.add(HEADER_NAMES.get(i), value.getBytes(UTF_8));
            }
        }
        if (job.metadata().containsKey("properties")) {
            for (Map.Entry<String, JsonNode> each :
                    JsonMapper.shared().readTree(job.properties()).properties()) {
                String name = each.getKey();
                headers.add(
                        name.startsWith(PREFIX) ? PREFIX + "property-" + name : name,
                        each.getValue().asString().getBytes(UTF_8));
            }
        }
        return record;
    }
}
