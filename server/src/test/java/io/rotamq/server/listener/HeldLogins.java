package io.rotamq.server.listener;

import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connect;
import io.rotamq.server.listener.admission.SlowCheck;
import io.rotamq.server.listener.admission.Stage;
import io.rotamq.testkit.ConnectPacket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A password check with one permit, which ends only once the test has released it. */
final class HeldLogins implements ConnectPrecheck {

    /** The client identifiers, in the order in which their checks began. */
    final List<String> begun = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** A CONNECT without a user name needs no check. */
    static ConnectPacket checked(ConnectPacket connect) {
        return connect.credentials("user", "password");
    }

    void release() {
        released.complete(true);
    }

    @Override
    public @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        return connect.username() == null ? null : new SlowCheck(Stage.PASSWORD, 1);
    }

    @Override
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        if (connect.username() == null) {
            return false;
        }
        begun.add(connect.clientId());
        var _ = released.thenRun(then);
        return true;
    }
}
