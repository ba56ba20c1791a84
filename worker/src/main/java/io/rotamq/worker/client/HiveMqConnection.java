package io.rotamq.worker.client;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import io.reactivex.disposables.CompositeDisposable;
import io.reactivex.schedulers.Schedulers;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.ledger.PacketInfo;
import io.rotamq.worker.ledger.Subscription;
import java.io.IOException;
import java.lang.System.Logger.Level;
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

    private final CompositeDisposable flow = new CompositeDisposable();
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private final Mqtt5AsyncClient client;
    private final boolean sessionPresent;

    HiveMqConnection(
            Mqtt5ClientBuilder builder, SessionOptions options, Connector.Listener listener)
            throws IOException {
        client =
                builder.identifier(options.clientId())
                        .addDisconnectedListener(
                                context -> {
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
        var connAck =
                client.connectWith()
                        .cleanStart(false)
                        .sessionExpiryInterval(options.sessionExpiry().toSeconds())
                        .restrictions()
                        .receiveMaximum(options.receiveMaximum())
                        .applyRestrictions()
                        .send();
        try {
            sessionPresent = await(connAck).isSessionPresent();
        } catch (IOException e) {
            connAck.thenRun(client::disconnect);
            throw e;
        }
    }

    private static Message message(Mqtt5Publish publish) {
        return new Message(
                publish.getTopic().toString(),
                publish.getPayloadAsBytes(),
                publish.getUserProperties().asList().stream()
                        .map(p -> Map.entry(p.getName().toString(), p.getValue().toString()))
                        .toList());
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
        return sessionPresent;
    }

    @Override
    public boolean identifiersAvailable() {
        return false;
    }

    @Override
    public int subscribe(Subscription subscription) throws IOException {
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
                        .send();
        try {
            return await(subAck).getReasonCodes().get(0).getCode();
        } catch (IOException e) {
            if (e.getCause() instanceof Mqtt5SubAckException refusal) {
                return refusal.getMqttMessage().getReasonCodes().get(0).getCode();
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
