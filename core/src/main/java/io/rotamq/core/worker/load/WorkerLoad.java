package io.rotamq.core.worker.load;

/** The jobs that one connection has from a durable group, as operators see them. Any thread. */
public interface WorkerLoad {
    /** False once the client is on another connection. */
    boolean isCurrent();

    /** How many jobs the client may have unsettled. */
    int windowSize();

    int unsettled();

    /** The longest {@linkplain Silence silence} about one of those jobs. */
    long silentMillis();
}
