package io.rotamq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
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
        admin = "127.0.0.1:" + adminPort();
    }

    private int adminPort() {
        return broker.endpoints().getLast().port();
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
    void aDownloadOnASilentLineFailsAndIsNotCounted() throws Exception {
        start("data");

        Cli result = downloadUntilSilent();

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("nothing has come from the broker for 3 seconds");
        await().until(() -> Files.notExists(directory.resolve("data/backup-download")));
        assertThat(lastBackup()).isZero();
        assertThat(directory).isDirectoryNotContaining("glob:**/b.zip*");
    }

    @Test
    void aClientThatHasFallenSilentDoesNotKeepTheNextBackupOut() throws Exception {
        start("data");
        Cli.output("groups", "create", "pool", "jobs/#", "--admin", admin);
        byte[] noise = new byte[512 * 1024];
        Random random = new Random(1);
        for (int i = 0; i < 24; i++) { // more than the sockets' buffers take
            random.nextBytes(noise);
            String file = Files.write(directory.resolve("job"), noise).toString();
            Cli.output("publish", "jobs/1", "--file", file, "--qos", "1", "--admin", admin);
        }
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), adminPort())) {
            String request =
                    "POST /api/v1/backup/archive HTTP/1.1\r\nHost: localhost\r\nContent-Length: 18"
                            + "\r\nContent-Type: application/json\r\n\r\n{\"idle-seconds\":1}";
            silent.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            assertThat(silent.getInputStream().readNBytes(12)).asString().endsWith("200");

            await().atMost(Wait.LIMIT)
                    .until(() ->
                            Cli.run("backup", "--download", path("b.zip"), "--admin", admin)
                                            .status()
                                    == 0);
        }
    }

    /** Through a proxy that passes on the start of the archive, and swallows the rest. */
    private Cli downloadUntilSilent() throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket node = new Socket(InetAddress.getLoopbackAddress(), adminPort())) {
            String address = "--admin=127.0.0.1:" + proxy.getLocalPort();
            CompletableFuture<Cli> result =
                    CompletableFuture.supplyAsync(
                            () ->
                                    Cli.run(
                                            "backup",
                                            "--download",
                                            path("b.zip"),
                                            "--idle-timeout=3s",
                                            address),
                            Thread::startVirtualThread);
            try (Socket client = proxy.accept()) {
                Thread.startVirtualThread(
                        new FutureTask<>(
                                () -> client.getInputStream().transferTo(node.getOutputStream())));
                for (int i = 0; i < 1_000; i++) {
                    client.getOutputStream().write(node.getInputStream().read());
                }
                return result.orTimeout(90, TimeUnit.SECONDS).join();
            }
        }
    }

    @Test
    void theRouteStillGivesAPlainArchiveThatRestoresAlsoWhenZippedAgainWithItsFolder()
            throws Exception {
        start("data");
        Cli.output("groups", "create", "pool", "jobs/#", "--admin", admin);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + admin + "/api/v1/backup/archive"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
        Path again = directory.resolve("again.zip");
        try (HttpClient http = HttpClient.newHttpClient();
                ZipInputStream in =
                        new ZipInputStream(
                                http.send(request, BodyHandlers.ofInputStream()).body());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(again))) {
            for (String extra : List.of("b/", "b/.DS_Store", "__MACOSX/b/._rotamq-backup.json")) {
                out.putNextEntry(new ZipEntry(extra));
            }
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                out.putNextEntry(new ZipEntry("b/" + entry.getName()));
                in.transferTo(out);
            }
            await().until(() -> lastBackup() > 0);
            http.shutdownNow();
        }

        Cli.output("restore", again.toString(), "--data", path("new"));

        start("new");
        assertThat(Cli.output("groups", "list", "--admin", admin)).contains("pool");
    }

    @Test
    void anEmptyFileForASecretIsNamedAsTheCause() throws IOException {
        String empty = Files.writeString(directory.resolve("secret"), "\n").toString();
        String nobody = "127.0.0.1:" + FreePort.take();

        assertThat(Cli.run("backup", path("b"), "--admin", nobody, "--token-file", empty).err())
                .contains(empty + ": the token file is empty");
        assertThat(
                        Cli.run(
                                        "work",
                                        "-gpool",
                                        "-b",
                                        nobody,
                                        "--password-file",
                                        empty,
                                        "--",
                                        "true")
                                .err())
                .contains("--password-file: " + empty + " is empty");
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
        assertRefused(
                zip("a/rotamq-backup.json", "{}", "b/rotamq-backup.json", "{}"), "several backups");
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
