package io.rotamq.worker.client;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperties;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import io.reactivex.disposables.CompositeDisposable;
import io.reactivex.processors.FlowableProcessor;
import io.reactivex.processors.UnicastProcessor;
import io.reactivex.schedulers.Schedulers;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A HiveMQ client used for one connection, so that no acknowledgement can reach a later one. */
final class HiveMqConnection implements MqttConnection {
    private static final System.Logger LOG = System.getLogger(HiveMqConnector.class.getName());

    private static final long FLUSH_MILLIS = 2000;

    private final CompositeDisposable flow = new CompositeDisposable();
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private final Mqtt5AsyncClient client;
    private final Mqtt5ConnAck connAck;

    /**
     * One flow for all: publishing one by one can block the caller once the connection has ended.
     */
    private final FlowableProcessor<Mqtt5Publish> outgoing =
            UnicastProcessor.<Mqtt5Publish>create().toSerialized();

    private final CompletableFuture<Void> flushed = new CompletableFuture<>();

    HiveMqConnection(
            Mqtt5ClientBuilder builder,
            SessionOptions options,
            int keepAliveSeconds,
            Connector.Listener listener)
            throws IOException {
        client =
                builder.identifier(options.clientId())
                        .addDisconnectedListener(context -> {
                            context.getReconnector().reconnect(false);
                            listener.onDisconnect(context.getCause().toString());
                            disconnected.completeExceptionally(context.getCause());
                            // Not earlier: without a flow, the client acknowledges by
                            // itself.
                            flow.dispose();
                        })
                        .buildAsync();
        // One global flow, before CONNECT: a resumed session delivers at once, and
        // a flow per subscription would see each copy of an overlap several times.
        flow.add(
                client.toRx()
                        .publishes(MqttGlobalPublishFilter.ALL, true)
                        .observeOn(Schedulers.io())
                        .subscribe(
                                publish ->
                                        listener.onMessage(
                                                message(publish),
                                                PacketInfo.HIDDEN,
                                                () -> acknowledge(publish)),
                                error -> listener.onDisconnect(error.toString())));
        var reply =
                client.connectWith()
                        .cleanStart(false)
                        .keepAlive(keepAliveSeconds)
                        .userProperties(properties(List.of(SessionOptions.RESUBSCRIBES)))
                        .sessionExpiryInterval(options.sessionExpiry().toSeconds())
                        .restrictions()
                        .receiveMaximum(options.receiveMaximum())
                        .applyRestrictions()
                        .send();
        try {
            connAck = await(reply);
        } catch (IOException e) {
            reply.thenRun(client::disconnect);
            throw e;
        }
        flow.add(
                client.toRx()
                        .publish(outgoing)
                        .subscribe(
                                sent -> {},
                                flushed::completeExceptionally,
                                () -> flushed.complete(null)));
    }

    private static Message message(Mqtt5Publish publish) {
        return new Message(
                publish.getTopic().toString(),
                publish.getPayloadAsBytes(),
                entries(publish.getUserProperties()));
    }

    private static List<Map.Entry<String, String>> entries(Mqtt5UserProperties properties) {
        return properties.asList().stream()
                .map(p -> Map.entry(p.getName().toString(), p.getValue().toString()))
                .toList();
    }

    private void acknowledge(Mqtt5Publish publish) {
        try {
            if (!disconnected.isDone()) {
                publish.acknowledge();
            }
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "The connection ended before a PUBACK", e);
        }
    }

    @Override
    public boolean sessionPresent() {
        return connAck.isSessionPresent();
    }

    @Override
    public boolean identifiersAvailable() {
        return false;
    }

    @Override
    public List<Map.Entry<String, String>> connAckProperties() {
        return entries(connAck.getUserProperties());
    }

    @Override
    public void publish(String topic, byte[] payload) {
        publish(topic, payload, List.of());
    }

    @Override
    public void publish(
            String topic, byte[] payload, List<Map.Entry<String, String>> userProperties) {
        if (!disconnected.isDone()) {
            outgoing.onNext(
                    Mqtt5Publish.builder()
                            .topic(topic)
                            .payload(payload)
                            .userProperties(properties(userProperties))
                            .build());
        }
    }

    private static Mqtt5UserProperties properties(List<Map.Entry<String, String>> entries) {
        return entries.isEmpty()
                ? Mqtt5UserProperties.of()
                : Mqtt5UserProperties.of(
                        entries.stream()
                                .map(p -> Mqtt5UserProperty.of(p.getKey(), p.getValue()))
                                .toList());
    }

    @Override
    public int subscribe(Subscription subscription) throws IOException {
        return subscribe(subscription, List.of());
    }

    @Override
    public int subscribe(Subscription subscription, List<Map.Entry<String, String>> userProperties)
            throws IOException {
        var subAck =
                client.subscribeWith()
                        .topicFilter(subscription.filter())
                        .qos(Objects.requireNonNull(MqttQos.fromCode(subscription.qos())))
                        .noLocal(subscription.noLocal())
                        .retainAsPublished(subscription.retainAsPublished())
                        .retainHandling(
                                Objects.requireNonNull(
                                        Mqtt5RetainHandling.fromCode(
                                                subscription.retainHandling())))
                        .userProperties(properties(userProperties))
                        .send();
        try {
            return await(subAck).getReasonCodes().getFirst().getCode();
        } catch (IOException e) {
            if (e.getCause() instanceof Mqtt5SubAckException refusal) {
                return refusal.getMqttMessage().getReasonCodes().getFirst().getCode();
            }
            throw e;
        }
    }

    @Override
    public void unsubscribe(String filter) throws IOException {
        await(client.unsubscribeWith().topicFilter(filter).send());
    }

    @Override
    public void close() {
        // The client sends a DISCONNECT ahead of queued publishes.
        outgoing.onComplete();
        CompletableFuture.anyOf(flushed, disconnected)
                .orTimeout(FLUSH_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(unsent -> unsent)
                .join();
        try {
            await(client.disconnect());
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The connection has ended", e);
        }
    }

    private <R> R await(CompletableFuture<R> reply) throws IOException {
        try {
            // The client would keep a request pending for as long as the session lasts.
            CompletableFuture.anyOf(reply, disconnected)
                    .get(Connector.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return reply.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("the broker did not answer in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
