package io.rotamq.tools.qualify.scenario;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.rotamq.tools.client.Packets;
import io.rotamq.tools.qualify.report.RecordTrace;
import io.rotamq.worker.gate.Outcome;
import io.rotamq.worker.ledger.Explanation;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One received PUBLISH, and the times at which its worker processed it. */
public final class ReceivedPublish {
    private final Client client;
    private final int connection;
    private final EventId event;
    private final MqttMessage packet;
    private final TaskLoop loop;
    private final long receivedMicros;
    private @Nullable Long preparedMicros;
    private @Nullable Long committedMicros;
    private @Nullable Long acknowledgedMicros;
    private String copy = "first";
    private String outcome = "held";

    ReceivedPublish(
            Client client, EventId event, MqttMessage packet, TaskLoop loop, long receivedMicros) {
        this.client = client;
        this.connection = client.connectionNumber();
        this.event = event;
        this.packet = packet;
        this.loop = loop;
        this.receivedMicros = receivedMicros;
    }

    public Client client() {
        return client;
    }

    /** Which of the client's connections carried it, from 1. */
    public int connection() {
        return connection;
    }

    public EventId event() {
        return event;
    }

    public int packetId() {
        return Packets.packetId(packet);
    }

    public int qos() {
        return packet.fixedHeader().qosLevel().value();
    }

    public boolean dup() {
        return packet.fixedHeader().isDup();
    }

    /** The Subscription Identifiers, repeats included. */
    public List<Integer> identifiers() {
        return Packets.identifiers(packet);
    }

    /** Records the end of preparation. */
    public void prepared() {
        preparedMicros = loop.micros();
    }

    /** Records that the effect was applied. */
    public void committed() {
        committedMicros = loop.micros();
        outcome = "committed";
    }

    /** Records why the gate did not apply the effect now. */
    public void notCommitted(Outcome reason) {
        outcome = reason.name().toLowerCase(Locale.ROOT);
    }

    /** Prepares, commits and acknowledges at once, as a consumer without a gate does. */
    public void complete() {
        prepared();
        committed();
        acknowledge();
    }

    /** Sends PUBACK or PUBREC once all earlier deliveries of the connection are answered. */
    public void acknowledge() {
        client.answer(this, 0);
    }

    /** Like {@link #acknowledge}, with reason code 0x80. */
    public void reject() {
        outcome = "rejected";
        client.answer(this, Packets.FAILURE);
    }

    void answered() {
        acknowledgedMicros = loop.micros();
    }

    void classified(Explanation.Copy copy) {
        this.copy = copy.name().toLowerCase(Locale.ROOT);
    }

    RecordTrace trace() {
        return new RecordTrace(
                event.toString(),
                event.device(),
                event.sequence(),
                client.toString(),
                connection,
                packetId(),
                qos(),
                dup(),
                packet.fixedHeader().isRetain(),
                identifiers(),
                copy,
                outcome,
                receivedMicros,
                preparedMicros,
                committedMicros,
                acknowledgedMicros);
    }
}
