package io.rotamq.core.workload;

import io.rotamq.mqtt.Internal;

/** The jobs that one connection has from a durable group, as operators see them. Any thread. */
@Internal
public interface ConsumerLoad {
    /** False once the client is on another connection. */
    boolean isCurrent();

    /** How many jobs the client may have unsettled. */
    int windowSize();

    int unsettled();

    /** The longest {@linkplain Silence silence} about one of those jobs. */
    long silentMillis();
}
