package io.rotamq.durability;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Clients that leave a will and are lost, one after the other. Each will whose client was accepted
 * has to be published, once.
 */
final class WillClients {
    private static final int LONG = 3_600;

    /** By turns: when the will is due, and what its session does about that. */
    private enum Manner {
        AT_ONCE(LONG, 0),
        AFTER_A_DELAY(LONG, 1),
        BY_EXPIRY(1, LONG),
        BY_CLEAN_START(LONG, LONG);

        private final int expiry;
        private final int delay;

        Manner(int expiry, int delay) {
            this.expiry = expiry;
            this.delay = delay;
        }
    }

    private final Ledger wills;

    /** Of clients that were lost, and whose sessions are to be ended by a clean start. */
    private final Deque<String> unended = new ArrayDeque<>();

    private int number;

    WillClients(Ledger wills) {
        this.wills = wills;
    }

    /** Until the connection breaks. */
    void die(int port) {
        try {
            while (true) {
                endAll(port);
                dieOnce(port);
            }
        } catch (AssertionError | RuntimeException e) {
            Crash.mustBeTheEndOfTheConnection(e);
        }
    }

    /** Ends all sessions that only a clean start ends. */
    void endAll(int port) {
        for (String name = unended.peek(); name != null; name = unended.peek()) {
            try (RawClient client = RawClient.connect(port)) {
                client.connect(ConnectPacket.v5(name));
            }
            unended.remove();
        }
    }

    private void dieOnce(int port) {
        Manner manner = Manner.values()[number % Manner.values().length];
        String will = "2/will/" + number++;
        try (RawClient client = RawClient.connect(port)) {
            client.connect(
                    ConnectPacket.v5(will)
                            .with(Property.SESSION_EXPIRY, manner.expiry)
                            .will(WillMessage.of("w/" + number, will).qos(2).delay(manner.delay)));
            wills.acknowledged(will);
            if (manner == Manner.BY_CLEAN_START) {
                unended.add(will);
            }
            client.reset();
        }
    }
}
