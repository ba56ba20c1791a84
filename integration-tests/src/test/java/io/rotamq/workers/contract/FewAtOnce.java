package io.rotamq.workers.contract;

import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Bounds the tests that run side by side. JUnit's pool grows whenever a test waits, and sixty
 * workers that start at once keep each other from renewing their leases.
 */
final class FewAtOnce implements BeforeEachCallback, AfterEachCallback {
    private static final Semaphore RUNNING = new Semaphore(6, true);

    @Override
    public void beforeEach(ExtensionContext context) {
        RUNNING.acquireUninterruptibly();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        RUNNING.release();
    }
}
