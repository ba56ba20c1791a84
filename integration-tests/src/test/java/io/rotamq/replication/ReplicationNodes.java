package io.rotamq.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.EtcdSettings;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.raft.RaftEndpoint;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** The replication of several nodes in this process, without brokers, on a real etcd. */
final class ReplicationNodes implements AutoCloseable {
    static final int SLOTS = 2;

    final Map<String, Member> running = new ConcurrentHashMap<>();
    int replicas = 3;
    Duration rebuildDelay = Duration.ofHours(1);
    Duration bootstrapWait = Duration.ZERO;
    String prefix = "/" + UUID.randomUUID() + "/";

    /** Fails the writes to etcd that it matches, which stops replication at that step. */
    volatile Predicate<Registry.Write> failing = _ -> false;

    private final EtcdProcess etcd;
    private final Path directory;

    ReplicationNodes(EtcdProcess etcd, Path directory) {
        this.etcd = etcd;
        this.directory = directory;
    }

    final class Member implements Slots.Listener {
        final Map<Integer, Slots.Leadership> led = new ConcurrentHashMap<>();
        final EtcdRegistry registry =
                new EtcdRegistry(
                        new EtcdSettings(
                                List.of(etcd.endpoint()),
                                null,
                                null,
                                prefix,
                                5,
                                Duration.ofSeconds(2)));
        final Replication replication;
        final RocksDbStore store;

        Member(String name) throws IOException {
            RocksDbStore local = replicas == 1 ? RocksDbStore.open(storage(name)) : null;
            try {
                replication =
                        Replication.start(
                                new ReplicationSettings(
                                        name,
                                        replicas,
                                        SLOTS,
                                        rebuildDelay,
                                        new RaftEndpoint("127.0.0.1", 0, null),
                                        port -> "127.0.0.1:" + port,
                                        storage(name),
                                        bootstrapWait,
                                        false),
                                new FailingRegistry(registry));
            } catch (IOException e) {
                registry.close();
                if (local != null) {
                    local.close();
                }
                throw e;
            }
            running.put(name, this);
            store = local == null ? replication.openOwnStore() : local;
            replication.slots().start(this);
        }

        @Override
        public void elected(Slots.Leadership leadership) {
            led.put(leadership.slot(), leadership);
        }

        @Override
        public void revoked(Slots.Leadership leadership) {
            led.remove(leadership.slot());
        }

        @Override
        public void leaderChanged(int slot, String node) {}
    }

    private final class FailingRegistry implements Registry {
        private final Registry real;

        FailingRegistry(Registry real) {
            this.real = real;
        }

        @Override
        public void write(Write write, Answer answer) {
            if (failing.test(write)) {
                answer.failed("the test holds it back");
            } else {
                real.write(write, answer);
            }
        }

        @Override
        public void read(String key, Reading reading) {
            real.read(key, reading);
        }

        @Override
        public void watch(Watcher watcher) {
            real.watch(watcher);
        }

        @Override
        public State state() {
            return real.state();
        }
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60));
    }

    StorageSettings storage(String name) {
        return StorageSettings.of(directory.resolve(name).resolve("store"), Sync.COMMIT)
                .withReserve(0);
    }

    Member get(String name) {
        return running.get(name);
    }

    void start(String... names) throws Exception {
        List<Future<Member>> starts = new ArrayList<>();
        for (String name : names) {
            var start = new FutureTask<>(() -> new Member(name));
            Thread.ofPlatform().daemon().start(start);
            starts.add(start);
        }
        for (Future<Member> start : starts) {
            start.get(90, TimeUnit.SECONDS);
        }
    }

    /** Without moving leaders first. */
    void stop(String... names) {
        for (String name : names) {
            Member member = running.remove(name);
            member.replication.close();
            member.registry.close();
            if (member.store != null) {
                member.store.close();
            }
        }
    }

    void wipe(String name) throws IOException {
        DurableFiles.delete(directory.resolve(name));
    }

    void awaitSettled() {
        eventually()
                .untilAsserted(() ->
                        assertThat(
                                        running.values().stream()
                                                .map(member -> member.replication.status()))
                                .allMatch(ReplicationStatus::settled));
    }

    Store slot(int slot) {
        return eventually()
                .until(
                        () ->
                                running.values().stream()
                                        .map(member -> member.led.get(slot))
                                        .filter(Objects::nonNull)
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow()
                .store();
    }

    void putInSlots(String key) {
        IntStream.range(0, SLOTS)
                .forEach(slot -> eventually().untilAsserted(() -> put(slot(slot), key)));
    }

    void assertSlotsHold(String... keys) {
        IntStream.range(0, SLOTS)
                .forEach(slot ->
                        assertThat(
                                        eventually()
                                                .ignoreException(StoreException.class)
                                                .until(() -> keys(slot(slot)), Objects::nonNull))
                                .containsExactlyInAnyOrder(keys));
    }

    static void put(Store store, String key) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        store.write(
                new Batch().put(Store.Kind.META, key.getBytes(UTF_8), new byte[1]),
                new Store.Commit() {
                    @Override
                    public void committed() {
                        outcome.complete("committed");
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        outcome.complete(failure.message());
                    }
                });
        assertThat(outcome).succeedsWithin(Duration.ofSeconds(60)).isEqualTo("committed");
    }

    static List<String> keys(Store store) {
        List<String> keys = new ArrayList<>();
        store.forEach(Store.Kind.META, (key, value) -> keys.add(new String(key, UTF_8)));
        return keys;
    }

    @Override
    public void close() {
        stop(running.keySet().toArray(String[]::new));
    }
}
