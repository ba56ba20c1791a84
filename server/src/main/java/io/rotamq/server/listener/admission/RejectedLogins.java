package io.rotamq.server.listener.admission;

import io.rotamq.mqtt.Connect;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Remembers which credentials were refused, so that devices with an outdated password do not use up
 * the password checks. It decides only the order of admission, so it may forget or confuse them.
 * Thread-safe.
 */
public final class RejectedLogins {

    private static final int BITS = 16;

    private final AtomicIntegerArray hashes = new AtomicIntegerArray(1 << BITS);

    public boolean contains(Connect connect) {
        int hash = hash(connect);
        return hashes.get(slot(hash)) == hash;
    }

    public void record(Connect connect, boolean rejected) {
        int hash = hash(connect);
        if (rejected) {
            hashes.set(slot(hash), hash);
        } else {
            hashes.compareAndSet(slot(hash), hash, 0);
        }
    }

    /** Never 0, which marks a free slot. A login service may refuse by the client identifier. */
    private static int hash(Connect connect) {
        String name = Objects.requireNonNullElse(connect.username(), connect.clientId());
        return (name.hashCode() * 0x9E37_79B9 + Arrays.hashCode(connect.password())) << 1 | 1;
    }

    private static int slot(int hash) {
        return hash * 0x9E37_79B9 >>> Integer.SIZE - BITS;
    }
}
