package io.rotamq.bridge.remote;

import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.BridgeDefinition.Protocol;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the best form of CONNECT that one address takes. Some brokers just close a connection of an
 * unknown version, and so does a proxy while its broker is down. Such a silence counts only once it
 * has been repeated after a lesser form was accepted, or an outage could downgrade the bridge.
 */
final class Dialects {

    /** A form of CONNECT. */
    enum Dialect {
        MQTT_5,
        MOSQUITTO_BRIDGE,
        MQTT_3_1_1
    }

    private final List<Dialect> candidates = new ArrayList<>();
    private final @Nullable Dialect known;
    private int current;
    private boolean brokerIsUp;

    /**
     * @param known what the bridge's last connection used, which needs no such proof
     */
    Dialects(BridgeDefinition.Client client, @Nullable Dialect known) {
        this.known = known;
        if (client.protocol() != Protocol.MQTT_3_1_1) {
            candidates.add(Dialect.MQTT_5);
        }
        if (client.protocol() != Protocol.MQTT_5) {
            if (client.bridgeBit()) {
                candidates.add(Dialect.MOSQUITTO_BRIDGE);
            }
            candidates.add(Dialect.MQTT_3_1_1);
        }
    }

    Dialect current() {
        return candidates.get(current);
    }

    /**
     * Goes on to the next form; false if there is none.
     *
     * @param explicit whether a CONNACK has refused the version
     */
    boolean refused(boolean explicit) {
        if (explicit || brokerIsUp) {
            candidates.remove(current);
        } else {
            current++;
        }
        return current < candidates.size();
    }

    /** True to keep this connection, false to try a better form again. */
    boolean accepted() {
        boolean best = current == 0 || current() == known;
        brokerIsUp = true;
        current = 0;
        return best;
    }
}
