package io.rotamq.core;

import io.rotamq.core.connection.ClientConnection;
import io.rotamq.core.port.EventType;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.MqttException;
import io.rotamq.mqtt.Packet;
import org.jspecify.annotations.Nullable;

/** The transport's handle on one connection. Called on the loop of the shard that accepted it. */
public final class Client {
    final ClientConnection connection;

    Client(ClientConnection connection) {
        this.connection = connection;
    }

    /** A decoded packet. */
    public void receive(Packet packet) {
        connection.receive(packet);
    }

    /** A successful PUBACK, without a packet object. */
    public void receivePuback(int packetId) {
        connection.receivePuback(packetId);
    }

    /** Whether further deliveries must wait for the client's acknowledgements. */
    public boolean isSendWindowFull() {
        return connection.isSendWindowFull();
    }

    /** Undecodable input: answers with its reason code and closes. */
    public void failed(MqttException e) {
        connection.failed(e);
    }

    /** The transport keeps the client waiting, so the time for its CONNECT does not run. */
    public void awaitAdmission() {
        connection.awaitAdmission();
    }

    /** The time for its CONNECT begins again. */
    public void admitted() {
        connection.awaitConnect();
    }

    /** The transport checks this CONNECT's login, so a timeout can be answered with a CONNACK. */
    public void awaitLogin(Connect connect) {
        connection.awaitLogin(connect);
    }

    /** Logs and lists why the transport is about to close the connection. */
    public void rejected(EventType event, @Nullable String reason) {
        connection.rejected(event, reason);
    }

    /** Runs an action once nothing is being done to acquire the client's session. */
    public void afterAcquisition(Runnable action) {
        connection.afterAcquisition(action);
    }

    /** Refuses a CONNECT that it has not received, because too many clients are connecting. */
    public void refuseAsBusy(Connect connect, String reason) {
        connection.refuseAsBusy(connect, reason);
    }

    /** Refuses such a CONNECT as unavailable; only operators see the cause. */
    public void refuseForNow(Connect connect, String cause) {
        connection.refuseForNow(connect, cause);
    }

    /** The outbound buffer has room again. */
    public void writable() {
        connection.writable();
    }

    /** Whether packets wait for the client's rate limit. */
    public boolean isSlowed() {
        return connection.isSlowed();
    }

    /** The peer sends no more. If packets still wait, reading pauses until they are handled. */
    public void inputEnded() {
        connection.inputEnded();
    }

    /** The socket is about to be closed: handles what waits for the rate limit, at once. */
    public void finishInput() {
        connection.finishInput();
    }

    /** The socket is closed, by either side. */
    public void closed() {
        connection.closed();
    }

    /** Whether further input is to be dropped. */
    public boolean isClosed() {
        return connection.isClosed();
    }
}
