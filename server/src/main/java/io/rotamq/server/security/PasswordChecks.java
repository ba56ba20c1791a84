package io.rotamq.server.security;

import io.rotamq.mqtt.Connect;
import io.rotamq.server.net.ConnectPrecheck;
import java.util.function.BooleanSupplier;

/** Verifies passwords off the event loops. */
final class PasswordChecks implements ConnectPrecheck {
    private final Passwords users;
    private final LoginThreads threads = new LoginThreads("rotamq-passwords-");

    PasswordChecks(Passwords users) {
        this.users = users;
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
