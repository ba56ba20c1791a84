package io.rotamq.tools.qualify;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Delays the exit on SIGINT or SIGTERM until the current check has cleaned up and is reported. */
final class GracefulStop implements AutoCloseable {
    private static final int MAX_DELAY_SECONDS = 30;

    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean requested;

    GracefulStop(Runnable announce) {
        hook = new Thread(() -> delayExit(announce), "qualify-stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    boolean isRequested() {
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
