package io.rotamq.server.cli;

import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.server.node.reload.HangupSignal;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Delivers stop signals to a running command, and ends the process. */
interface StopSignal {

    /** From now on a stop signal completes {@link #await} instead of ending the process. */
    void arm();

    /** From now on a stop signal runs the action, and the command gets that much longer to end. */
    default void onStop(Duration needed, Runnable action) {
        arm();
        Thread.startVirtualThread(() -> {
            try {
                await();
                action.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** From now on SIGHUP runs the action instead of ending the process. */
    default void onHangup(Runnable action) {}

    /** Waits for a stop signal. */
    void await() throws InterruptedException;

    /** Ends the process with that status. */
    void exit(int status);

    /**
     * SIGTERM and SIGINT. The JVM would run its shutdown hooks and then exit with the signal's
     * status. An orderly stop is no failure, so the hook waits for the main thread and exits with
     * the status that it returns.
     */
    final class ProcessSignals implements StopSignal {
        /**
         * Longer than any orderly stop; a stop that hangs must not keep a machine from rebooting.
         */
        private static final long STOP_TIMEOUT_SECONDS = 60;

        private final CountDownLatch requested = new CountDownLatch(1);
        private final CountDownLatch finished = new CountDownLatch(1);

        /** Written before finished is counted down, read after it was awaited. */
        private int status = ExitStatus.FAILED;

        private volatile long stopTimeoutSeconds = STOP_TIMEOUT_SECONDS;

        @Override
        public void onStop(Duration needed, Runnable action) {
            stopTimeoutSeconds = STOP_TIMEOUT_SECONDS + needed.toSeconds();
            StopSignal.super.onStop(needed, action);
        }

        @Override
        public void arm() {
            Runtime.getRuntime().addShutdownHook(new Thread(this::shutDown, "stop"));
        }

        @Override
        public void onHangup(Runnable action) {
            HangupSignal.handle(action);
        }

        @Override
        public void await() throws InterruptedException {
            requested.await();
        }

        @Override
        public void exit(int status) {
            this.status = status;
            finished.countDown();
            if (requested.getCount() > 0) {
                System.exit(status);
            }
        }

        private void shutDown() {
            requested.countDown();
            boolean orderly = false;
            try {
                orderly = finished.await(stopTimeoutSeconds, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(orderly ? status : ExitStatus.FAILED);
        }
    }
}
