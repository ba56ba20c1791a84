package io.rotamq.runner.kafka;

import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.runner.output.Output;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards jobs to one topic, at least once and in order per key. Each running batch has a producer
 * to itself, and a producer that has failed is closed, so that no record of it arrives later.
 */
final class KafkaOutput implements Output {
    private final ProducerSettings settings;
    private final String topic;
    private final boolean stampsWhenSent;
    private final KafkaErrors errors;
    private final RetentionCheck retention;
    private final Consumer<String> log;
    private final Deque<Producer<byte[], byte[]>> idle = new ConcurrentLinkedDeque<>();

    /** Once Kafka's client has accepted the settings, a fault in them is a file being replaced. */
    private volatile boolean accepted;

    /** A batch has reached Kafka, so its compression has loaded what it needs. */
    private volatile boolean sent;

    private boolean warned;

    KafkaOutput(
            ProducerSettings settings, String topic, boolean stampsWhenSent, Consumer<String> log) {
        this.settings = settings;
        this.topic = topic;
        this.stampsWhenSent = stampsWhenSent;
        this.log = log;
        retention = new RetentionCheck(settings, topic, log);
        errors = new KafkaErrors(settings.servers(), topic);
    }

    @Override
    public @Nullable String probe() throws InterruptedException {
        // A producer that has not been used may know a topic that has gone.
        close();
        Producer<byte[], byte[]> producer = null;
        try {
            producer = open();
            producer.partitionsFor(topic);
            idle.push(producer);
            return null;
        } catch (KafkaException | IllegalArgumentException e) {
            discard(producer);
            if (!accepted && !KafkaErrors.isUnknownHost(e)) {
                throw new IllegalArgumentException(KafkaErrors.ofSettings(e), e);
            }
            return errors.outage(e);
        }
    }

    @Override
    public void joined(JobGroup group) {
        if (!warned && group.durable() && !group.ordersKeys() && !group.ordersPartitions()) {
            warned = true;
            log.accept(
                    "a group of the type shared keeps no order; for order per key, use the type"
                            + " failover");
        }
    }

    @Override
    public Outcome write(List<Job> batch) throws InterruptedException {
        if (!stampsWhenSent) {
            retention.before(batch);
        }
        Producer<byte[], byte[]> producer = idle.poll();
        try {
            producer = producer == null ? open() : producer;
            KafkaBatch records = new KafkaBatch(producer, topic, stampsWhenSent, errors);
            Outcome outcome = records.send(batch);
            if (!sent) {
                UnpackedLibraries.delete();
                sent = outcome instanceof Outcome.Each && !records.hasFailed();
            }
            if (!records.hasFailed()) {
                idle.push(producer);
                producer = null;
            }
            return outcome;
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (KafkaException | IllegalArgumentException e) {
            return new Outcome.Unavailable(errors.outage(e));
        } finally {
            discard(producer);
        }
    }

    @Override
    public void close() {
        for (var each = idle.poll(); each != null; each = idle.poll()) {
            discard(each);
        }
    }

    private Producer<byte[], byte[]> open() {
        Map<String, Object> properties = settings.read();
        Producer<byte[], byte[]> producer =
                new KafkaProducer<>(
                        properties, new ByteArraySerializer(), new ByteArraySerializer());
        if (!accepted) {
            warnOfPartitioner(properties.getOrDefault("partitioner.class", "").toString().strip());
        }
        accepted = true;
        return producer;
    }

    private void warnOfPartitioner(String name) {
        if (name.endsWith(".RoundRobinPartitioner")) {
            log.accept(
                    "warning: partitioner.class spreads a key's records over all partitions, so"
                            + " their order is lost; remove it from --kafka-config");
        } else if (!name.isEmpty()) {
            log.accept(
                    "warning: the order of a key's records is lost unless the partitioner.class "
                            + name
                            + " keeps them in one partition");
        }
    }

    private static void discard(@Nullable Producer<byte[], byte[]> producer) {
        if (producer == null) {
            return;
        }
        var _ = Thread.interrupted(); // it asks for this very stop
        try {
            producer.close(Duration.ZERO);
        } catch (KafkaException _) {
            // It sends nothing more all the same.
        }
    }
}
