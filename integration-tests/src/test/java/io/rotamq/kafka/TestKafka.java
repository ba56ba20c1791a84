package io.rotamq.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.clients.Certificate;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.KafkaProcess;
import io.rotamq.testkit.process.Workspace;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A Kafka node with an open listener, and one with TLS and SASL whose user needs rights. */
final class TestKafka implements AutoCloseable {
    static final String PASSWORD = "s3cret-of-the-runner";

    final String secureAddress = "localhost:" + FreePort.take();
    final Certificate certificate;
    final KafkaProcess node;

    private final Workspace workspace;
    private final Admin admin;

    TestKafka(Path directory) throws IOException {
        workspace = new Workspace(directory);
        certificate = Certificate.make(directory, "localhost");
        Path keys =
                Files.writeString(
                        directory.resolve("keys.pem"),
                        Files.readString(certificate.key())
                                + Files.readString(certificate.certificate()));
        node =
                new KafkaProcess(
                        workspace,
                        Commands.java(
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx256m",
                                "-cp",
                                KafkaProcess.classPath(workspace, Path.of(".."))),
                        List.of("SASL_SSL://" + secureAddress),
                        List.of(
                                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL",
                                "auto.create.topics.enable=false",
                                "log.cleaner.dedupe.buffer.size=2097152",
                                "broker.session.timeout.ms=3000",
                                "broker.heartbeat.interval.ms=500",
                                "ssl.keystore.type=PEM",
                                "ssl.keystore.location=" + keys,
                                "sasl.enabled.mechanisms=PLAIN",
                                "listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule"
                                    + " required user_runner=\""
                                        + PASSWORD
                                        + "\";",
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users=User:ANONYMOUS"));
        admin = Admin.create(Map.of("bootstrap.servers", node.address()));
    }

    void createTopic(String name, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(name, 3, (short) 1).configs(settings))).all().get();
    }

    void allow(String topic, AclOperation operation)
            throws ExecutionException, InterruptedException {
        admin.createAcls(
                        List.of(
                                new AclBinding(
                                        new ResourcePattern(
                                                ResourceType.TOPIC, topic, PatternType.LITERAL),
                                        new AccessControlEntry(
                                                "User:runner",
                                                "*",
                                                operation,
                                                AclPermissionType.ALLOW))))
                .all()
                .get();
    }

    /** All that the topic has, in order within each partition. */
    List<ConsumerRecord<String, String>> read(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", node.address(), "fetch.max.wait.ms", 10),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long total =
                    consumer.endOffsets(partitions).values().stream().mapToLong(end -> end).sum();
            RunningWork.eventually(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                assertThat(records).hasSize((int) total);
            });
        }
        return records;
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        workspace.close();
    }
}
