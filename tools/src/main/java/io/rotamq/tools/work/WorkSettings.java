package io.rotamq.tools.work;

import io.rotamq.tools.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * The validated options of a runner.
 *
 * @param client how it connects
 * @param jobs how it runs jobs
 */
record WorkSettings(String filter, Client client, Jobs jobs, Duration drainTimeout) {
    /** What makes jobs wait for each other. */
    enum Order {
        KEY,
        TOPIC,
        NONE
    }

    /**
     * @param brokers each reads the login and certificates again, as they may have been replaced
     * @param sessionExpirySeconds 0 for a clean session
     */
    record Client(
            List<Supplier<Endpoint>> brokers,
            String id,
            int sessionExpirySeconds,
            int keepAliveSeconds,
            List<String> keyFilters) {
        boolean persistent() {
            return sessionExpirySeconds > 0;
        }
    }

    /**
     * @param timeout zero for none
     * @param maxAttempts for jobs that the runner retries itself; 0 for no limit
     */
    record Jobs(int concurrency, int prefetch, Order order, Duration timeout, int maxAttempts) {
        /** The most jobs that the runner holds. */
        int window() {
            return concurrency + prefetch;
        }
    }

    boolean isShared() {
        return filter.startsWith("$share/") || filter.startsWith("$queue/");
    }
}
