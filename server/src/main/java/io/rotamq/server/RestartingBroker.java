package io.rotamq.server;

import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.server.cluster.folder.NodeServices;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the broker again, in the same process, when another node has adopted its store or the
 * store has failed. Its state in memory is stale then, and exiting would cost a cluster a replica.
 * Thread-safe.
 */
public final class RestartingBroker implements RunningBroker {
    private static final Logger LOG = LoggerFactory.getLogger(RestartingBroker.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Starter starter;
    private final NodeServices services;
    private volatile Configuration configuration;
    private volatile @Nullable RunningBroker current;
    private volatile @Nullable ConfigurationSource source;
    private volatile boolean stopping;

    /** Starts one broker. */
    public interface Starter {
        RunningBroker start(Configuration configuration) throws StartException;
    }

    private RestartingBroker(Starter starter, Configuration configuration) throws StartException {
        this.starter = starter;
        this.services = Broker.openServices(configuration);
        this.configuration = configuration;
    }

    public static RunningBroker start(Starter starter, Configuration configuration)
            throws StartException {
        RestartingBroker broker = new RestartingBroker(starter, configuration);
        try {
            broker.startNext();
        } catch (StartException | RuntimeException e) {
            broker.services.close();
            throw e;
        }
        return broker;
    }

    private void startNext() throws StartException {
        RunningBroker started = starter.start(configuration);
        current = started;
        ConfigurationSource known = source;
        if (known != null) {
            started.watch(known);
        }
        started.onFenced(this::restart);
    }

    private synchronized void restart() {
        if (stopping) {
            return;
        }
        LOG.warn(
                "This node was fenced or its store has failed: dropping its connections and"
                        + " starting again");
        stopCurrent();
        while (!stopping && current == null) {
            try {
                startNext();
                LOG.info("Ready again: {}", endpoints());
            } catch (StartException | RuntimeException e) { // nobody else would try again
                LOG.error("Cannot start again yet: {}", e.getMessage());
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    private synchronized void stopCurrent() {
        RunningBroker running = current;
        current = null;
        if (running != null) {
            running.stop();
        }
    }

    @Override
    public List<RunningBroker.Endpoint> endpoints() {
        RunningBroker running = current;
        return running == null ? List.of() : running.endpoints();
    }

    @Override
    public void watch(ConfigurationSource watched) {
        source = watched;
        RunningBroker running = current;
        if (running != null) {
            running.watch(watched);
        }
    }

    @Override
    public SecuritySettings inForce(SecuritySettings configured) {
        RunningBroker running = current;
        return running == null ? configured : running.inForce(configured);
    }

    @Override
    public void stop() {
        stopping = true;
        stopCurrent();
        services.close();
    }

    @Override
    public void reload(Configuration next) throws IOException {
        RunningBroker running = current;
        if (running == null) {
            throw new IOException("the broker is restarting");
        }
        running.reload(next);
        configuration = next;
    }
}
