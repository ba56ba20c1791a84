package io.rotamq.core.cluster.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.Replica;
import io.rotamq.core.cluster.SimRegistry;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.Store;
import io.rotamq.mqtt.ReasonCode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two nodes start with what release 1.2.0 has left when it was killed at some step of a move. The
 * session had two plain messages and a job, all of QoS 2. In the cases called {@code replaced}, its
 * client has since got an empty session at n2, and subscribed again.
 */
class UpgradedTransferTest {
    private static final GroupSettings KEEP =
            new GroupSettings(
                    "test",
                    Choice.DEFAULT,
                    OfflineWorkers.KEEP,
                    GroupSettings.DEFAULTS.backlog(),
                    100,
                    GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));

    static Stream<Arguments> cases() throws IOException {
        String all;
        try (InputStream in =
                UpgradedTransferTest.class.getResourceAsStream("interrupted-moves-1.2.0.txt")) {
            all = new String(in.readAllBytes(), UTF_8);
        }
        List<Arguments> cases = new ArrayList<>();
        for (String recorded : Stream.of(all.split("\n\n", -1)).skip(1).toList()) {
            List<String> lines = recorded.lines().toList();
            for (String first : List.of("n1", "n2")) {
                for (boolean replicated : List.of(false, true)) {
                    cases.add(
                            Arguments.of(
                                    lines.getFirst(),
                                    first,
                                    replicated,
                                    lines.subList(1, lines.size())));
                }
            }
        }
        return cases.stream();
    }

    @ParameterizedTest(name = "{0}, {1} first, replicated: {2}")
    @MethodSource("cases")
    void theClientGetsEachMessageOnce(
            String name, String first, boolean replicated, List<String> lines) {
        ClusterWorld world = new ClusterWorld(1, 2, KEEP, replicated);
        Map<String, MemoryStore> stores = load(lines, world);
        String second = first.equals("n1") ? "n2" : "n1";

        world.start(first, stores.get(first));
        world.pass(5_000);
        ClusterClient early = world.box(first).client(0, "device");
        world.pass(100);
        assertThat(early.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        world.start(second, stores.get(second));
        world.pass(2_000);
        ClusterClient device = world.box(second).client(0, "device");
        world.pass(8_000);

        assertThat(device.connack.sessionPresent()).isTrue();
        assertThat(device.received)
                .containsExactlyInAnyOrder("m1", "m2", "j1")
                .containsSubsequence("m1", "m2");
        assertThat(world.dropped()).isZero();
        List<String> keys = new ArrayList<>();
        stores.values()
                .forEach(store ->
                        store.forEach(
                                Store.Kind.META, (key, _) -> keys.add(new String(key, UTF_8))));
        assertThat(keys).noneMatch(key -> key.startsWith("core/transfer/"));
    }

    private static Map<String, MemoryStore> load(List<String> lines, ClusterWorld world) {
        Map<String, MemoryStore> stores =
                Map.of("n1", new MemoryStore(10), "n2", new MemoryStore(10));
        SimRegistry registry = world.registries.join("loader");
        registry.watch(new Replica());
        Base64.Decoder base64 = Base64.getDecoder();
        world.settle();
        for (String line : lines) {
            String[] parts = line.split(" ", line.startsWith("etcd") ? 3 : 4);
            if (parts[0].equals("etcd")) {
                String key = new String(base64.decode(parts[1]), UTF_8);
                registry.write(Registry.Write.put(key, parts[2], false), new Outcome());
            } else {
                Batch batch =
                        new Batch()
                                .put(
                                        Store.Kind.valueOf(parts[1]),
                                        base64.decode(parts[2]),
                                        base64.decode(parts[3]));
                stores.get(parts[0])
                        .write(
                                batch,
                                new Store.Commit() {
                                    @Override
                                    public void committed() {}

                                    @Override
                                    public void failed(Store.Failure failure) {
                                        throw new AssertionError(failure);
                                    }
                                });
            }
        }
        stores.values().forEach(MemoryStore::run);
        world.settle();
        assertThat(world.registries.values()).containsKey(new RegistryKey.OfOwner("device").text());
        registry.close();
        return stores;
    }
}
