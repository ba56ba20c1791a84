package io.rotamq.cluster;

import io.rotamq.core.cluster.RegistryContract;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The contract, with a real etcd for all tests; each has a prefix of its own. */
class EtcdRegistryIT extends RegistryContract {
    @TempDir private static Path directory;
    private static EtcdProcess etcd;
    private static int prefixes;

    private final Map<Registry, TcpRelay> relays = new HashMap<>();
    private final String prefix = "/test" + prefixes++ + "/";

    @BeforeAll
    static void startEtcd() {
        etcd = EtcdProcess.start(directory);
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
    }

    @AfterEach
    void cleanUp() {
        etcd.unsuspend(); // so that one failure does not fail the tests after it
        relays.values().forEach(TcpRelay::close);
    }

    @Override
    protected Registry open() {
        TcpRelay relay = TcpRelay.to(etcd.port());
        EtcdRegistry registry =
                new EtcdRegistry(
                        new EtcdSettings(
                                List.of("127.0.0.1:" + relay.port()),
                                null,
                                null,
                                prefix,
                                EtcdSettings.LEASE_SECONDS,
                                EtcdSettings.CALL_TIMEOUT));
        relays.put(registry, relay);
        return registry;
    }

    @Override
    protected void close(Registry node) {
        ((EtcdRegistry) node).close();
    }

    @Override
    protected void halt() {
        etcd.suspend();
    }

    @Override
    protected void resume() {
        etcd.unsuspend();
    }

    @Override
    protected void disconnect(Registry node) {
        relays.get(node).cut();
    }

    @Override
    protected void expireLease(Registry node) {
        try (EtcdUser user = EtcdUser.of(etcd)) {
            user.revoke(((EtcdRegistry) node).statistics().lease());
        }
    }
}
