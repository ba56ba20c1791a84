package io.rotamq.server.security;

import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connect;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.listener.admission.SlowCheck;
import io.rotamq.server.listener.admission.Stage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Verifies passwords off the event loops. */
final class PasswordChecks implements ConnectPrecheck {
    /** One waits for each thread, so that none idles during a turn of the event loop. */
    private static final SlowCheck HASH = new SlowCheck(Stage.PASSWORD, 2 * LoginThreads.COUNT);

    private final Passwords users;
    private final LoginThreads threads = new LoginThreads("rotamq-passwords-");

    PasswordChecks(Passwords users) {
        this.users = users;
    }

    @Override
    public @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        String name = connect.username();
        byte[] password = connect.password();
        return name == null || password == null || users.isVerified(name, password) ? null : HASH;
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
        threads.submit(() -> users.verify(name, password), wanted, then);
        return true;
    }
}
