package io.rotamq.server.node.reload;

import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.RunningBroker;
import io.rotamq.server.monitoring.logging.Logging;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a changed configuration, completely or not at all, and logs the outcome. Thread-safe:
 * reloads run one at a time, and never while the broker starts or stops.
 */
public final class Reloader {
    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);

    private final ConfigurationSource source;
    private @Nullable RunningBroker broker;
    private boolean deferred;

    public Reloader(ConfigurationSource source) {
        this.source = source;
    }

    /** Enables reloads, and runs one if it was requested during startup. */
    public synchronized void attach(RunningBroker started) {
        broker = started;
        started.watch(source);
        if (deferred) {
            reload();
        }
    }

    /** Waits for a reload in progress and ignores later requests. */
    public synchronized void detach() {
        broker = null;
    }

    public synchronized void reload() {
        if (broker == null) {
            deferred = true;
            return;
        }
        try {
            LoadedConfiguration loaded = source.reload();
            broker.reload(loaded.configuration());
            Logging.setLevel(loaded.configuration().log().level());
            loaded.warnings().forEach(LOG::warn);
            broker.inForce(loaded.configuration().security()).notice().ifPresent(LOG::warn);
            LOG.info(
                    "Reloaded users, ACL, admin tokens, sharing rules, rate limits, certificates,"
                            + " bridges and log level");
        } catch (ConfigurationException | IOException e) {
            LOG.error("Reload failed, nothing was changed: {}", FileErrors.describe(e));
        }
    }
}
