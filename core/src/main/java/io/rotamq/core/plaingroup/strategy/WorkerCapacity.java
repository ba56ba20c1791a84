package io.rotamq.core.plaingroup.strategy;

import io.rotamq.mqtt.UserProperty;
import java.util.List;

/**
 * What a worker says in its CONNECT about the jobs that it can take.
 *
 * @param concurrency how many it runs at once; 0 if it does not say
 * @param prefetch how many more it asks to hold ready
 * @param lease names its process if it has been granted a lease; otherwise 0
 */
public record WorkerCapacity(int concurrency, int prefetch, long lease) {
    public static final WorkerCapacity UNSTATED = new WorkerCapacity(0, 0);

    public WorkerCapacity(int concurrency, int prefetch) {
        this(concurrency, prefetch, 0);
    }

    public WorkerCapacity withLease(long worker) {
        return worker == 0 ? this : new WorkerCapacity(concurrency, prefetch, worker);
    }

    /** A property without a valid number counts as absent. */
    public static WorkerCapacity stated(List<UserProperty> properties) {
        int concurrency = number(properties, "rotamq-concurrency");
        return concurrency == 0
                ? UNSTATED
                : new WorkerCapacity(concurrency, number(properties, "rotamq-prefetch"));
    }

    private static int number(List<UserProperty> properties, String name) {
        for (UserProperty property : properties) {
            if (property.name().equals(name) && property.value().strip().matches("[0-9]{1,9}")) {
                return Integer.parseInt(property.value().strip());
            }
        }
        return 0;
    }
}
