import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;

/**
 * A Kafka topic consumed by a share group. The clients have their default settings: producers batch
 * and wait for acks=all, and each poll acknowledges the records of the previous one.
 */
@NullMarked
final class KafkaLoad {
    private static final String TOPIC = "load";
    private static final String GROUP = "workers";

    private KafkaLoad() {}

    public static void main(String[] words) throws Exception {
        RivalLoad load = new RivalLoad(words);
        String address = "127.0.0.1:" + load.number("port");
        Map<String, Object> settings = Map.of("bootstrap.servers", address);
        try (Admin admin = Admin.create(settings)) {
            declare(admin, load);
        }
        for (int i = 0; i < load.number("clients"); i++) {
            Thread.ofPlatform().start(() -> consume(address, load));
            KafkaProducer<String, byte[]> producer =
                    new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
            load.add(
                    (key, payload, acknowledged) ->
                            producer.send(
                                    new ProducerRecord<>(TOPIC, key, payload),
                                    (_, failure) -> acknowledged.accept(failure)));
        }
        load.run();
    }

    private static void declare(Admin admin, RivalLoad load) throws Exception {
        NewTopic topic = new NewTopic(TOPIC, load.number("partitions"), (short) 1);
        topic.configs(load.number("fsync") == 1 ? Map.of("flush.messages", "1") : Map.of());
        admin.createTopics(List.of(topic)).all().get();
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
        ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
        AlterConfigOp change = new AlterConfigOp(earliest, AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(group, List.of(change))).all().get();
    }

    private static void consume(String address, RivalLoad load) {
        Map<String, Object> settings = Map.of("bootstrap.servers", address, "group.id", GROUP);
        try (KafkaShareConsumer<String, byte[]> consumer =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (true) {
                load.consumed(consumer.poll(Duration.ofSeconds(1)).count());
            }
        }
    }
}
