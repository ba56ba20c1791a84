package io.rotamq.server;

import io.rotamq.core.port.Clock;

/** The operating system's clocks. Thread-safe. */
final class SystemClock implements Clock {
    private final long origin = System.nanoTime();

    @Override
    public long millis() {
        return (System.nanoTime() - origin) / 1_000_000;
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
