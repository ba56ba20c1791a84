package io.rotamq.tools.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Delays the exit on SIGINT or SIGTERM until a tool has cleaned up and reported. */
public final class GracefulStop implements AutoCloseable {
    private static final int MAX_DELAY_SECONDS = 30;

    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean requested;

    public GracefulStop(Runnable announce) {
        hook = new Thread(() -> delayExit(announce), "graceful-stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    public boolean isRequested() {
        return requested;
    }

    @Override
    public void close() {
        finished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The hook is already running, and ends now.
        }
    }

    private void delayExit(Runnable announce) {
        requested = true;
        announce.run();
        try {
            finished.await(MAX_DELAY_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
