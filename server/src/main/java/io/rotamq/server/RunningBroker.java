package io.rotamq.server;

import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.SecuritySettings;
import java.io.IOException;
import java.util.List;

/** A broker that accepts connections. */
public interface RunningBroker {

    /** Where it listens, in the order of the ready line. */
    List<Endpoint> endpoints();

    /**
     * Stops gracefully and returns when everything is closed. Called once, from any thread but the
     * broker's own.
     */
    void stop();

    /**
     * Runs an action once, on a thread of its own, if another node adopts this one's replicated
     * store, or if the store has failed and its disk works again. The broker then commits nothing
     * more, and has to be stopped and started again.
     */
    default void onFenced(Runnable action) {}

    /**
     * Applies the users, ACL, sharing rules and certificates of a configuration, all or none.
     *
     * @throws IOException when a file cannot be used; the message is for the operator
     */
    default void reload(Configuration configuration) throws IOException {
        throw new IOException("this broker cannot be reloaded");
    }

    /** Tells it where a reload would read from, so that it notices changes that await one. */
    default void watch(ConfigurationSource source) {}

    /** Its security settings as its runtime users change them. */
    default SecuritySettings inForce(SecuritySettings configured) {
        return configured;
    }

    /**
     * A listener's address.
     *
     * @param name {@code mqtt}, {@code tls}, {@code websocket}, {@code wss} or {@code admin}
     * @param host as configured
     * @param port the port that was bound, also if 0 was configured
     */
    record Endpoint(String name, String host, int port) {
        @Override
        public String toString() {
            return name + " " + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }
}
