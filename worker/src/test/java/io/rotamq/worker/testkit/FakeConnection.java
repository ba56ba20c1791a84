package io.rotamq.worker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.worker.Worker;
import io.rotamq.worker.WorkerBuilder;
import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.MqttConnection;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A broker that offers explicit settlement, in which only the share name "durable" grants it. */
public final class FakeConnection implements MqttConnection {
    /** What the worker has sent, such as "PUBACK A1" and "done A1". */
    public final List<String> sent = new CopyOnWriteArrayList<>();

    /** False for another broker. */
    public volatile boolean offersSettlement = true;

    /** Runs between the next SUBSCRIBE and its answer. */
    public volatile Step beforeSuback = () -> {};

    private volatile Connector.Listener listener;

    /** What the broker does; an exception fails the request. */
    public interface Step {
        void run() throws IOException;
    }

    public WorkerBuilder worker(String shareName) {
        Connector connector =
                (options, events) -> {
                    listener = events;
                    return this;
                };
        return Worker.builder(connector, "w").subscribe("$share/" + shareName + "/t");
    }

    /** Delivers a job such as A2: record or offset 2 of device A. */
    public void deliver(String job) {
        deliver(job, job);
    }

    public void deliver(String job, String payload) {
        List<Map.Entry<String, String>> properties = new ArrayList<>();
        List.of("device", "key")
                .forEach(name -> properties.add(Map.entry(name, job.substring(0, 1))));
        List.of("sequence", "offset")
                .forEach(name -> properties.add(Map.entry(name, job.substring(1))));
        properties.add(Map.entry("stream-id", "s"));
        properties.add(Map.entry("partition", "0"));
        properties.add(Map.entry("rotamq-settle", "$SYS/settle/" + job));
        listener.onMessage(
                new Message("t", payload.getBytes(UTF_8), properties),
                PacketInfo.HIDDEN,
                () -> sent.add("PUBACK " + job));
    }

    public void drop() {
        listener.onDisconnect("dropped");
    }

    @Override
    public boolean sessionPresent() {
        return true;
    }

    @Override
    public boolean identifiersAvailable() {
        return false;
    }

    @Override
    public List<Map.Entry<String, String>> connAckProperties() {
        return offersSettlement ? List.of(Map.entry("rotamq-settle", "explicit")) : List.of();
    }

    @Override
    public int subscribe(Subscription subscription) {
        return 1;
    }

    @Override
    public int subscribe(Subscription subscription, List<Map.Entry<String, String>> properties)
            throws IOException {
        Step once = beforeSuback;
        beforeSuback = () -> {};
        once.run();
        boolean explicit = properties.contains(Map.entry("settle", "explicit"));
        return explicit && !subscription.filter().startsWith("$share/durable/") ? 0x83 : 1;
    }

    @Override
    public void publish(String topic, byte[] payload) {
        sent.add(new String(payload, UTF_8) + " " + topic.substring(topic.lastIndexOf('/') + 1));
    }

    @Override
    public void unsubscribe(String filter) {
        sent.add("UNSUBSCRIBE");
    }

    @Override
    public void close() {
        sent.add("DISCONNECT");
    }
}
