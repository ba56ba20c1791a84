package io.rotamq.server.cli;

import io.rotamq.config.settings.Configuration;
import io.rotamq.server.RunningBroker;
import io.rotamq.server.StartException;

/** Starts a broker; tests substitute a fake. */
@FunctionalInterface
public interface BrokerStarter {

    /**
     * Returns when the broker accepts connections on all its listeners.
     *
     * @throws StartException when it cannot start; its resources are released
     */
    RunningBroker start(Configuration configuration) throws StartException;
}
