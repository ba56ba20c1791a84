package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedReadTest {
    /** So few that most table files are opened only when they are read. */
    private static final int OPEN_FILES = 20;

    @TempDir Path directory;
    @TempDir Path elsewhere;

    /** Paged queues give up what fails as UNKNOWN. */
    @Test
    void anIoErrorIsReportedButNotBlamedOnTheEntries() throws IOException {
        Recorder recorder = new Recorder();
        try (RocksDbStore store = open()) {
            Stream.of(Kind.values()).forEach(kind -> recorder.put(store, kind, "k", "v"));
            assertThat(recorder.settle()).isEmpty();
        }
        try (RocksDbStore store = open()) {
            assertThat(store.readProblem()).isEmpty();
            moveTables(directory.resolve("db"), elsewhere);

            assertThat(readAll(store)).contains("CLOSED").doesNotContain("UNKNOWN");
            assertThat(store.readProblem()).contains("cannot read the store", ".sst");
            assertThat(store.failedReads()).isPositive();

            moveTables(elsewhere, directory.resolve("db"));
            assertThat(readAll(store)).containsOnly("1 entry");
        }
    }

    private RocksDbStore open() {
        return RocksDbStore.open(
                new StorageSettings(directory, Sync.OS, 0, 1 << 20, 8 << 20, 1 << 20, OPEN_FILES));
    }

    private static void moveTables(Path from, Path to) throws IOException {
        for (Path file : DurableFiles.list(from)) {
            if (file.toString().endsWith(".sst")) {
                Files.move(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static List<String> readAll(Store store) {
        return Stream.of(Kind.values()).map(kind -> read(store, kind)).toList();
    }

    private static String read(Store store, Kind kind) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        store.read(
                kind,
                new byte[1],
                null,
                10,
                new Store.Reading() {
                    @Override
                    public void read(List<Store.Entry> entries, boolean more) {
                        outcome.complete(entries.size() + " entry");
                    }

                    @Override
                    public void failed(Failure failure) {
                        outcome.complete(failure.cause().name());
                    }
                });
        return outcome.join();
    }
}
