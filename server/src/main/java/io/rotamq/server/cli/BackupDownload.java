package io.rotamq.server.cli;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.formats.text.Durations;
import io.rotamq.server.backup.ArchiveHandler;
import io.rotamq.server.backup.BackupArchive;
import io.rotamq.server.backup.IdleTimeout;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Fetches one backup from {@link ArchiveHandler}, and gives up on a silent line. */
final class BackupDownload {
    private static final String ROUTE = "/api/v1/backup/archive";
    private static final long PROGRESS_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int BUFFER_BYTES = 256 * 1024;
    private static final int MAX_LINE_BYTES = 64 * 1024;

    private final AdminClient broker;
    private final Duration idle;
    private final CommandContext context;

    BackupDownload(AdminClient broker, Duration idle, CommandContext context) {
        this.broker = broker;
        this.idle = idle;
        this.context = context;
    }

    /** Returns the manifest. The file gets its name only once it is whole and on disk. */
    JsonNode to(Path file) throws AdminClient.Failed, IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        Path part = Files.createTempFile(directory, file.getFileName() + ".", ".part");
        part.toFile().deleteOnExit(); // also after Ctrl-C
        try {
            context.printError("the broker is taking the backup");
            receive(request(), part);
            ObjectNode manifest = (ObjectNode) BackupArchive.verify(part);
            DurableFiles.sync(part);
            DurableFiles.move(part, file);
            confirm(manifest);
            return manifest.put("file", file.toString()).put("bytes", Files.size(file));
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private HttpResponse<InputStream> request() throws AdminClient.Failed {
        return broker.open(ROUTE, Map.of(ArchiveHandler.IDLE_SECONDS, idle.toSeconds()), idle);
    }

    private void receive(HttpResponse<InputStream> response, Path part) throws IOException {
        IdleTimeout timeout = new IdleTimeout(idle);
        try (timeout;
                InputStream in = response.body();
                OutputStream out = Files.newOutputStream(part)) {
            copy(in, out, awaitArchive(in, timeout), timeout);
        } catch (IOException e) {
            if (!timeout.hasExpired()) {
                throw e;
            }
            throw new IOException(
                    "nothing has come from the broker for " + Durations.exact(idle.toMillis()), e);
        }
    }

    /** Returns its size. */
    private static long awaitArchive(InputStream in, IdleTimeout timeout) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n' || line.size() == 0; next = in.read()) {
            if (next < 0 || line.size() > MAX_LINE_BYTES) {
                throw new IOException("the answer has no archive");
            }
            timeout.progressed();
            if (next != '\n') {
                line.write(next);
            }
        }
        try {
            JsonNode start = JsonMapper.shared().readTree(line.toByteArray());
            if (start.has("error")) {
                throw new IOException(start.path("error").asString());
            }
            return start.path("bytes").asLong(0);
        } catch (JacksonException e) {
            throw new IOException("the answer has no archive", e);
        }
    }

    private void copy(InputStream in, OutputStream out, long size, IdleTimeout timeout)
            throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long copied = 0;
        long shown = System.nanoTime();
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            timeout.progressed();
            out.write(buffer, 0, read);
            copied += read;
            if (System.nanoTime() - shown >= PROGRESS_NANOS) {
                shown = System.nanoTime();
                context.printError("downloaded %,d of %,d MiB".formatted(copied >> 20, size >> 20));
            }
        }
    }

    private void confirm(JsonNode manifest) {
        if (!manifest.path("warnings").isEmpty()) {
            return;
        }
        try {
            broker.post("/api/v1/backup/saved", Map.of("time", manifest.path("time").asString()));
        } catch (AdminClient.Failed e) {
            context.warn("the backup is saved, but the broker does not know it: " + e.getMessage());
        }
    }
}
