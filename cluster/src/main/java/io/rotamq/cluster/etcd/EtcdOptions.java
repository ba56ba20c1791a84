package io.rotamq.cluster.etcd;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The parsed settings that an {@link EtcdClient} works with. */
public record EtcdOptions(
        List<Endpoint> endpoints,
        @Nullable Login login,
        String prefix,
        int leaseSeconds,
        Duration callTimeout,
        @Nullable Predicate<String> demoted) {
    /** The address of one etcd member. */
    public record Endpoint(String host, int port, boolean encrypted) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    /** The credentials of an etcd user. */
    public record Login(String user, String password) {
        /** Omits the password. */
        @Override
        public String toString() {
            return user;
        }
    }
}
