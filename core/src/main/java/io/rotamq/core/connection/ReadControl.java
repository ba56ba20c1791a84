package io.rotamq.core.connection;

import io.rotamq.core.port.Connection;

/**
 * Stops reading a connection while any reason for that holds, and suspends its keep alive
 * meanwhile. Owned by its shard.
 */
final class ReadControl {
    static final int BACKPRESSURE = 1;

    /** The {@link InboundQueue} takes no more packets. */
    static final int QUEUED = 2;

    private static final int CLOSED = 4;

    private final Connection transport;
    private final ConnectionTimer timer;
    private int pauses;

    ReadControl(Connection transport, ConnectionTimer timer) {
        this.transport = transport;
        this.timer = timer;
    }

    void pause(int reason) {
        pauses |= reason;
        timer.pause();
        transport.setReading(false);
    }

    void resume(int reason) {
        pauses &= ~reason;
        if (pauses == 0 && timer.resume()) {
            transport.setReading(true);
        }
    }

    boolean isPaused(int reason) {
        return (pauses & reason) != 0;
    }

    /** Reading never resumes after this. */
    void close() {
        pauses |= CLOSED;
    }
}
