package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.BrokerProcess.Refusal;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code rotamq start} does with a directory that it cannot use: exit status 1, a message that
 * names the directory and the cause, and every file as it was, but for RocksDB's log of messages
 * and the library that it is unpacked to.
 */
class RefusedStoreIT {
    @TempDir Path data;
    private Path store;

    @BeforeEach
    void fill() {
        store = data.resolve("store");
        try (TestBroker broker = TestBroker.durable(data)) {
            RawClient reader = broker.client(ConnectPacket.v5("reader").lasting(3_600));
            reader.subscribe("jobs", 1);
            reader.leave();
            RawClient publisher = broker.v5();
            publisher.publish("jobs", "precious", 1);
            publisher.publish(PublishPacket.of("note", "kept").qos(1, 1).retain());
        }
    }

    @Test
    void aNewerFormat() throws IOException {
        Files.writeString(store.resolve("format"), "rotamq store 99\n");
        refused("has format 99, this RotaMQ knows 1: use a newer one");
    }

    @Test
    @Tag("full") // StoreDirectoryIT has the cause
    void aDamagedFormat() throws IOException {
        Files.writeString(store.resolve("format"), "scribble");
        refused("is damaged: restore a backup");
    }

    @Test
    @Tag("full") // StoreDirectoryIT has the cause
    void aDamagedPointerToTheManifest() throws IOException {
        scribble("CURRENT");
        refused("cannot open the store in");
    }

    @Test
    @Tag("full") // StoreDirectoryIT has the cause
    void aDamagedManifest() throws IOException {
        scribble("MANIFEST-");
        refused("cannot open the store in");
    }

    @Test
    void aDamagedTable() throws IOException {
        try (Stream<Path> files = Files.list(store.resolve("db"))) {
            files.filter(file -> file.toString().endsWith(".sst")).forEach(this::overwrite);
        }
        refused("cannot ");
    }

    @Test
    @Tag("full") // StoreDirectoryIT has the cause
    void filesThatAreLost() throws IOException {
        try (Stream<Path> files = Files.list(store.resolve("db"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        refused("has lost its files in db: restore a backup");
    }

    @Test
    @Tag("full") // StoreDirectoryIT has the cause
    void aDirectoryOfSomethingElse() throws IOException {
        Files.delete(store.resolve("format"));
        Files.writeString(store.resolve("thesis.txt"), "mine");
        refused("holds other files and no RotaMQ store");
    }

    @Test
    void aStoreThatAnotherProcessHas() throws IOException {
        try (BrokerProcess other = BrokerProcess.start(data)) {
            refused("is in use by process " + other.pid());
            try (RawClient reader = RawClient.connect(other.port())) {
                reader.connect(ConnectPacket.v5("reader").lasting(3_600));
                assertThat(reader.receive().text()).isEqualTo("precious");
            }
        }
    }

    private void refused(String cause) throws IOException {
        Map<String, String> before = contents();
        Refusal refusal = BrokerProcess.refused(data);
        assertThat(refusal.status()).as(refusal.complaint()).isEqualTo(1);
        assertThat(refusal.complaint())
                .contains("storage: ", store.toString(), cause)
                .doesNotContain("\tat ");
        assertThat(contents().entrySet()).containsExactlyElementsOf(before.entrySet());
    }

    private void scribble(String name) throws IOException {
        try (Stream<Path> files = Files.list(store.resolve("db"))) {
            files.filter(file -> file.getFileName().toString().startsWith(name))
                    .forEach(this::overwrite);
        }
    }

    /** Turns the bytes of its first half over. */
    private void overwrite(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            for (int i = 0; i < Math.max(1, bytes.length / 2); i++) {
                bytes[i] = (byte) ~bytes[i];
            }
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A digest of each file. */
    private Map<String, String> contents() throws IOException {
        Map<String, String> digests = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                String name = data.relativize(file).toString();
                if (!name.startsWith("store/db/LOG") && !name.startsWith("store/native/")) {
                    digests.put(name, Files.isDirectory(file) ? "" : digest(file));
                }
            }
        }
        return digests;
    }

    private static String digest(Path file) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            return HexFormat.of().formatHex(digest.digest(Files.readAllBytes(file)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
