package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static io.rotamq.replication.ReplicationNodes.keys;
import static io.rotamq.replication.ReplicationNodes.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.rotamq.api.Nodes;
import io.rotamq.core.port.Store;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.server.backup.ClusterBackup;
import io.rotamq.server.monitoring.status.Durability.BackedUp;
import io.rotamq.storage.Backup;
import io.rotamq.storage.StoreView;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.FullCheck;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Backups of real Raft groups and stores, without brokers. */
class ConsistentBackupIT {
    private static final List<String> NAMES = List.of("a", "b", "c");

    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private final Map<String, Nodes> links = new ConcurrentHashMap<>();
    private final Map<String, ClusterBackup> backups = new ConcurrentHashMap<>();
    private final AtomicInteger written = new AtomicInteger();
    private ReplicationNodes nodes;
    private volatile boolean stopped;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @BeforeEach
    void prepare() {
        nodes = new ReplicationNodes(etcd, directory);
    }

    @AfterEach
    void stop() {
        stopped = true;
        nodes.close();
    }

    private void start(int replicas) throws Exception {
        nodes.replicas = replicas;
        nodes.start(NAMES.toArray(String[]::new));
        nodes.putInSlots("first");
        nodes.awaitSettled();
        NAMES.forEach(this::connect);
    }

    private void connect(String name) {
        Nodes link =
                new Nodes(
                        name,
                        () -> NAMES.stream().filter(other -> !other.equals(name)).toList(),
                        (peer, bytes) -> {
                            Optional.ofNullable(links.get(peer))
                                    .ifPresent(other -> other.received(name, bytes));
                            return links.containsKey(peer);
                        });
        ReplicationNodes.Member member = nodes.get(name);
        links.put(name, link);
        backups.put(
                name,
                new ClusterBackup(
                        link,
                        nodes.replicas == 1 ? member.store : null,
                        () -> Optional.of(member.replication),
                        directory.resolve(name).resolve("staging")));
    }

    /** Each number goes to the next store, once the one before it is committed. */
    private void writeInTurn() {
        while (!stopped) {
            int number = written.get() + 1;
            int turn = number % (NAMES.size() + ReplicationNodes.SLOTS);
            try {
                put(
                        turn < NAMES.size()
                                ? nodes.get(NAMES.get(turn)).store
                                : nodes.slot(turn - NAMES.size()),
                        Integer.toString(number));
                written.set(number);
            } catch (AssertionError | RuntimeException leaderChanged) {
                // The same number is tried again.
            }
        }
    }

    private BackedUp backUp(String node) {
        return backups.get(node)
                .take(directory.resolve("backup-" + node), () -> CatalogVersion.NONE);
    }

    private List<String> keysIn(String node) throws IOException {
        Path backup = directory.resolve("backup-" + node);
        List<Path> stores = new ArrayList<>(List.of(backup));
        DurableFiles.list(backup.resolve(Backup.SLOTS)).stream()
                .filter(Files::isDirectory)
                .forEach(stores::add);
        List<String> keys = new ArrayList<>();
        for (Path store : stores) {
            try (StoreView view = StoreView.open(store)) {
                view.forEach(Store.Kind.META, (key, _) -> keys.add(new String(key, UTF_8)));
            }
        }
        return keys;
    }

    static List<Integer> replicas() {
        return FullCheck.widen(List.of(3), List.of(1));
    }

    @ParameterizedTest
    @MethodSource("replicas")
    void noStoreHasAWriteThatFollowedOneThatAnotherLacks(int replicas) throws Exception {
        start(replicas);
        Thread.ofPlatform().daemon().start(this::writeInTurn);
        eventually().until(() -> written.get() > 20);
        int before = written.get();

        // All at once, as a schedule that every node has would take them.
        List<CompletableFuture<BackedUp>> taken =
                NAMES.stream()
                        .map(node ->
                                CompletableFuture.supplyAsync(
                                        () -> backUp(node), Thread.ofVirtual()::start))
                        .toList();

        assertThat(taken.stream().map(CompletableFuture::join))
                .containsOnly(
                        new BackedUp(
                                List.of("node-a", "node-b", "node-c", "slot-0", "slot-1"),
                                List.of()));
        for (String node : NAMES) {
            List<Integer> numbers =
                    keysIn(node).stream()
                            .filter(key -> !key.equals("first"))
                            .map(Integer::valueOf)
                            .sorted()
                            .toList();
            assertThat(numbers)
                    .hasSizeGreaterThanOrEqualTo(before)
                    .isEqualTo(IntStream.rangeClosed(1, numbers.size()).boxed().toList());
            assertThat(directory.resolve(node).resolve("staging")).isEmptyDirectory();
        }
        int after = written.get();
        eventually().until(() -> written.get() > after + 10);
    }

    private void loseAllDisksAfter(Runnable backUpB) throws Exception {
        start(3);
        NAMES.forEach(node -> put(nodes.get(node).store, "of " + node));
        backUpB.run();
        nodes.close();
        for (String node : NAMES) {
            nodes.wipe(node);
        }
        nodes.prefix += "restored/";
    }

    @Test
    void everyStoreReturnsToItsNodeFromABackupThatIsRestoredOnAnother() throws Exception {
        loseAllDisksAfter(() -> backUp("b"));

        assertRestoresOnA();
    }

    @Test
    @Tag("full")
    void soDoesEveryStoreOfABackupThatOneNodeCopiedByItself() throws Exception {
        Path backup = directory.resolve("backup-b");
        loseAllDisksAfter(() -> {
            backUp("b"); // which waits until its replicas have every commit
            assertThatCode(() -> DurableFiles.delete(backup)).doesNotThrowAnyException();
            nodes.get("b").store.backup(backup);
            ReplicaCopies.write(nodes.get("b").replication, backup);
        });

        assertRestoresOnA();
    }

    @Test
    @Tag("full")
    void onlyOneNodeWithANewNameTakesThePlaceOfTheBackupsNode() throws Exception {
        loseAllDisksAfter(() -> backUp("b"));
        for (String node : List.of("x", "y")) {
            Backup.restore(directory.resolve("backup-b"), nodes.storage(node).directory());
        }

        nodes.start("x");
        nodes.start("y", "a");

        assertThat(keys(nodes.get("x").store)).containsExactly("of b");
        assertThat(keys(nodes.get("y").store)).isEmpty();
        assertThat(keys(nodes.get("a").store)).containsExactly("of a");
    }

    private void assertRestoresOnA() throws Exception {
        Backup.restore(directory.resolve("backup-b"), nodes.storage("a").directory());
        nodes.start("a");
        nodes.start("b", "c");

        NAMES.forEach(
                node -> assertThat(keys(nodes.get(node).store)).containsExactly("of " + node));
        nodes.assertSlotsHold("first");
    }

    @Test
    @Tag("full")
    void aNodeThatTakesNoPartIsNamedAndTheBackupHoldsWhatThereIs() throws Exception {
        start(3);
        put(nodes.get("c").store, "of c");
        links.remove("c");

        assertThat(backUp("a").warnings())
                .singleElement()
                .asString()
                .contains("may lack messages of node-c", "(down or starting: c)");
        assertThat(keysIn("a")).contains("of c");

        nodes.stop("c");
        assertThat(backUp("b").warnings()).as("once the others lead its groups").isEmpty();
        assertThat(keysIn("b")).contains("of c");
    }
}
