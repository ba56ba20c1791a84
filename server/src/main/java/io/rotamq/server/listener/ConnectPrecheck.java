package io.rotamq.server.listener;

import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.mqtt.Connect;
import io.rotamq.server.listener.admission.SlowCheck;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks of a CONNECT that are too slow for an event loop, such as hashing its password.
 * The core receives the CONNECT afterwards.
 */
@FunctionalInterface
public interface ConnectPrecheck {
    /** Checks nothing. */
    ConnectPrecheck NONE = (connect, wanted, then) -> false;

    /**
     * The check for which this CONNECT would have to be admitted, without starting it; null if it
     * needs none that takes more than about a millisecond.
     */
    default @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        return null;
    }

    /**
     * Starts the check. Called on the connection's loop; must not block.
     *
     * @param wanted whether the connection is still open; may be called on any thread
     * @param then to be run once, on any thread, when the check is done
     * @return false if no check is needed; {@code then} is not run
     */
    boolean begin(Connect connect, BooleanSupplier wanted, Runnable then);

    /**
     * The same, for a check that may decide on the login.
     *
     * @param info to be called before this returns
     * @param then gets the decision, or null to leave it to the authenticator
     */
    default boolean begin(
            Connect connect,
            Supplier<ConnectionInfo> info,
            BooleanSupplier wanted,
            Consumer<Authenticator.@Nullable Result> then) {
        return begin(connect, wanted, () -> then.accept(null));
    }
}
