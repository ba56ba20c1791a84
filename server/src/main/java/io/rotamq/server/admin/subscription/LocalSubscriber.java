package io.rotamq.server.admin.subscription;

import io.rotamq.api.ApiException;
import io.rotamq.core.Client;
import io.rotamq.core.Shard;
import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ConnectProperties;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Pingreq;
import io.rotamq.mqtt.ProtocolVersion;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT client inside the broker, with a clean session and one subscription at QoS 0, so that it
 * never slows a publisher. While its buffer is full the core drops its messages, and counts them,
 * as for any slow reader. Owned by its shard; the methods that are not {@link Connection}'s may be
 * called from any thread.
 */
final class LocalSubscriber implements Connection {
    private static final int MAX_MESSAGES = 500;
    private static final int MAX_BYTES = 1 << 20;
    private static final Authenticator.Result LOGIN =
            new Authenticator.Result.Accepted(
                    null, new LoginGrant(LoginMethod.ADMIN, null, null, 0));

    /** Completes with the client identifier, once the subscription is in force. */
    final CompletableFuture<String> subscribed = new CompletableFuture<>();

    /** Completes with the reason, once the session has ended. */
    final CompletableFuture<String> ended = new CompletableFuture<>();

    private final Shard shard;
    private final ConnectionInfo info;
    private final String filter;
    private @Nullable Client client;
    private String clientId = "";
    private String reason = "the broker closed the connection";
    private List<Delivery> buffer = new ArrayList<>();
    private long bufferedBytes;

    record Delivery(Publish publish, boolean retained) {}

    LocalSubscriber(Shard shard, String address, String filter) {
        this.shard = shard;
        this.info = new ConnectionInfo("admin", address, null);
        this.filter = filter;
    }

    /** An assigned identifier takes over no other session, and never needs another shard. */
    void start() {
        ConnectProperties properties = ConnectProperties.defaults(0);
        Connect connect =
                new Connect(ProtocolVersion.MQTT_5, "", true, 0, properties, null, null, null);
        shard.execute(() -> client = shard.accept(this));
        onShard(client -> client.receive(connect));
    }

    /** Takes the buffered messages. This also serves a keep alive that the broker has imposed. */
    void poll(Consumer<List<Delivery>> then) {
        onShard(client -> {
            List<Delivery> taken = buffer;
            buffer = new ArrayList<>();
            bufferedBytes = 0;
            then.accept(taken);
            client.receive(Pingreq.INSTANCE);
            client.writable();
        });
    }

    void disconnect() {
        onShard(client -> client.receive(Disconnect.of(ReasonCode.SUCCESS, Details.NONE)));
    }

    /** Always in a task of its own: the core must not be entered from one of its own calls. */
    private void onShard(Consumer<Client> action) {
        shard.execute(() -> action.accept(Objects.requireNonNull(client)));
    }

    @Override
    public void send(Packet packet) {
        switch (packet) {
            case Connack connack when connack.reasonCode() == ReasonCode.SUCCESS -> {
                clientId = Objects.requireNonNull(connack.properties().assignedClientId());
                SubscribeRequest request = new SubscribeRequest(filter, 0, false, false, 0);
                onShard(client -> client.receive(new Subscribe(1, 0, List.of(request), List.of())));
            }
            case Connack refusal ->
                    reason = describe(refusal.reasonCode(), refusal.properties().details());
            case Suback suback when suback.reasonCodes().getFirst().isError() ->
                    subscribed.completeExceptionally(
                            ApiException.conflict(
                                    describe(suback.reasonCodes().getFirst(), suback.details())));
            case Suback _ -> subscribed.complete(clientId);
            case Disconnect last -> reason = describe(last.reasonCode(), last.details());
            default -> {}
        }
    }

    private static String describe(ReasonCode code, Details details) {
        return Objects.requireNonNullElse(details.reasonString(), code.toString());
    }

    @Override
    public void publish(
            Publish publish,
            int packetId,
            int qos,
            boolean dup,
            boolean retain,
            long messageExpiry,
            int[] subscriptionIds) {
        buffer.add(new Delivery(publish, retain));
        bufferedBytes += publish.payload().length + publish.properties().length;
    }

    @Override
    public boolean isWritable() {
        return buffer.size() < MAX_MESSAGES && bufferedBytes < MAX_BYTES;
    }

    @Override
    public void close() {
        subscribed.completeExceptionally(ApiException.unavailable(reason));
        if (ended.complete(reason)) {
            onShard(Client::closed);
        }
    }

    @Override
    public void moveTo(int other, Connect connect) {
        throw new IllegalStateException("an assigned client identifier belongs to another shard");
    }

    @Override
    public Authenticator.Result login() {
        return LOGIN;
    }

    @Override
    public ConnectionInfo info() {
        return info;
    }

    @Override
    public boolean fits(Publish publish, long messageExpiry, int[] subscriptionIds) {
        return true;
    }

    @Override
    public void established(
            ProtocolVersion version,
            long maximumPacketSize,
            int topicAliasMaximum,
            boolean problemInformation) {}

    @Override
    public void setReading(boolean reading) {}
}
