package io.rotamq.server.security;

import io.rotamq.mqtt.Connect;
import io.rotamq.server.net.Preparation;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Verifies passwords off the event loops, on one thread per core. The queue is bounded by the
 * number of connections; checks for connections that have gone are skipped.
 */
final class PasswordChecks implements Preparation {
    private static final long IDLE_SECONDS = 10;

    private final Users users;
    private final Executor threads;

    PasswordChecks(Users users) {
        this.users = users;
        int count = Runtime.getRuntime().availableProcessors();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        count,
                        count,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("rotamq-passwords-", 0).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        this.threads = pool;
    }

    @Override
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        String name = connect.username();
        byte[] password = connect.password();
        if (name == null || password == null) {
            return false;
        }
        if (users.isUpToDate() && users.isVerified(name, password)) {
            return false;
        }
        threads.execute(() -> check(name, password, wanted, then));
        return true;
    }

    private void check(String name, byte[] password, BooleanSupplier wanted, Runnable then) {
        if (wanted.getAsBoolean()) {
            try {
                users.verify(name, password);
            } finally {
                then.run();
            }
        }
    }
}
