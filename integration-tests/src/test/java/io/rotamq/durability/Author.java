package io.rotamq.durability;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;

/**
 * A publisher with a session that numbers its messages, one after the other, and goes on with an
 * exchange that a crash interrupted as the standard wants it.
 */
final class Author {
    private static final int PACKET_ID = 7;

    private final String name;
    private final int level;
    private final int qos;
    private final Ledger ledger;
    private int number;

    /** Sent and not acknowledged. */
    private boolean pending;

    /** Its PUBREC came. */
    private boolean recorded;

    Author(String name, int level, int qos, Ledger ledger) {
        this.name = name;
        this.level = level;
        this.qos = qos;
        this.ledger = ledger;
    }

    /** A broker that cannot store a message says so; the message is nobody's then. */
    private static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(Received ack) {
            super("refused: " + ack);
        }
    }

    /**
     * Until the connection breaks, or a message is refused, as MQTT 5 allows; it is sent anew next
     * time.
     *
     * @return whether one was refused
     */
    boolean publishUntilRefused(int port) {
        try {
            publish(port);
            return false;
        } catch (AssertionError e) {
            if (level == 5 && e.getCause() instanceof Refused) {
                pending = false;
                return true;
            }
            throw e;
        }
    }

    /** Until the connection breaks. */
    void publish(int port) {
        try (RawClient client = RawClient.connect(port)) {
            client.tryConnect(ConnectPacket.of(level, name).lasting(100_000));
            while (true) {
                exchange(client);
            }
        } catch (AssertionError | RuntimeException e) {
            Crash.mustBeTheEndOfTheConnection(e);
        }
    }

    private void exchange(RawClient client) {
        PublishPacket packet = PublishPacket.of("t/" + name, message()).qos(qos, PACKET_ID);
        if (!recorded) {
            client.send(pending ? packet.dup() : packet);
            pending = true;
            Received ack = client.await(qos == 1 ? Type.PUBACK : Type.PUBREC, PACKET_ID);
            if (ack.codes().stream().anyMatch(code -> code >= 0x80)) {
                throw new Refused(ack);
            }
        }
        if (qos == 2) {
            recorded = true;
            ledger.acknowledged(message()); // with PUBREC it is the broker's
            client.send(AckPacket.pubrel(PACKET_ID));
            client.await(Type.PUBCOMP, PACKET_ID);
        }
        ledger.acknowledged(message());
        number++;
        pending = false;
        recorded = false;
    }

    private String message() {
        return qos + "/" + name + "/" + number;
    }
}
