package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDownloadIT {
    private static final String METRIC = "rotamq_storage_last_backup_timestamp_seconds ";

    @TempDir private Path directory;
    private Broker broker;
    private String admin;

    @AfterEach
    void stop() {
        if (broker != null) {
            broker.stop();
            broker = null;
        }
    }

    private void start(String data) throws Exception {
        stop();
        broker =
                Broker.start(
                        ConfigurationReader.read(
                                        null,
                                        Map.of(),
                                        Stream.of(
                                                        "node.data=" + path(data),
                                                        "storage.reserve=0",
                                                        "mqtt.port=0",
                                                        "websocket.enabled=false",
                                                        "admin.port=0")
                                                .map(Assignment::set)
                                                .toList())
                                .configuration());
        admin = "127.0.0.1:" + broker.endpoints().getLast().port();
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private Path download() throws Exception {
        start("data");
        Cli.output("groups", "create", "pool", "jobs/#", "--admin", admin);
        Cli.output("publish", "jobs/1", "kept", "--qos", "1", "--admin", admin);
        assertThat(lastBackup()).isZero();
        assertThat(Cli.output("backup", "--download", path("b.zip"), "--admin", admin))
                .isEqualTo("Backed up to " + path("b.zip") + "\n");
        return directory.resolve("b.zip");
    }

    private double lastBackup() throws IOException {
        try (InputStream in = URI.create("http://" + admin + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(METRIC))
                    .mapToDouble(line -> Double.parseDouble(line.substring(METRIC.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void aDownloadedArchiveRestoresAndLeavesNothingBehind() throws Exception {
        Path archive = download();
        await().until(() -> lastBackup() > 0);
        await().until(() -> Files.notExists(directory.resolve("data/backup-download")));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)))
                .isEqualTo("rw-------");
        assertThat(Cli.run("backup", "--download", path("b.zip"), "--admin", admin).err())
                .contains("nothing is overwritten");

        start("data");
        assertThat(lastBackup()).isPositive();

        Cli.output("restore", archive.toString(), "--data", path("new"));
        assertThat(directory.resolve("new/restore-in-progress")).doesNotExist();
        start("new");
        assertThat(Cli.output("streams", "read", "pool", "--admin", admin)).contains("kept");
    }

    @Test
    void anArchiveThatIsCutShortOrDamagedIsRefused() throws Exception {
        byte[] whole = Files.readAllBytes(download());
        byte[] flipped = whole.clone();
        flipped[new String(whole, StandardCharsets.ISO_8859_1).indexOf("[DBOptions]")] ^= 1;

        for (byte[] bad : new byte[][] {Arrays.copyOf(whole, whole.length / 2), flipped, {}}) {
            assertRefused(Files.write(directory.resolve("bad.zip"), bad), "damaged, incomplete");
        }
    }

    @Test
    void anArchiveOfAnotherKindIsRefused() throws IOException {
        assertRefused(zip("notes.txt", "{}"), "it has no rotamq-backup.json");
        assertRefused(zip("rotamq-backup.json", "{\"format\": 2}"), "a later release");
        assertRefused(
                zip("rotamq-backup.json", "{\"format\": 1}", "../outside", "x"),
                "../outside is outside the backup");
    }

    private Path zip(String... namesAndContents) throws IOException {
        Path file = directory.resolve("other.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < namesAndContents.length; i += 2) {
                zip.putNextEntry(new ZipEntry(namesAndContents[i]));
                zip.write(namesAndContents[i + 1].getBytes(StandardCharsets.UTF_8));
            }
        }
        return file;
    }

    private void assertRefused(Path archive, String cause) {
        Cli result = Cli.run("restore", archive.toString(), "--data", path("new"));

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains(cause);
        assertThat(directory.resolve("new")).isEmptyDirectory();
    }
}
