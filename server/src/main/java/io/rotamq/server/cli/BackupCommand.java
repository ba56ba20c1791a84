package io.rotamq.server.cli;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.backup.BackupArchive;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Has a running broker copy what it stores. */
@Command(
        name = "backup",
        description = {
            "Copies what a running broker, or its whole cluster, stores.",
            "",
            "  rotamq backup --download monday.zip",
            "",
            "The broker goes on; the copy is as of one moment. rotamq restore makes a data"
                    + " directory of it."
        })
final class BackupCommand extends JsonApiCommand {
    /** The answer follows the last byte, which may come from another node. */
    private static final Duration PATIENCE = Duration.ofHours(24);

    private static final long PROGRESS_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int BUFFER_BYTES = 256 * 1024;

    @Parameters(
            index = "0",
            paramLabel = "TARGET",
            description =
                    "A new or empty directory on the broker's machine; with --download, a new file"
                            + " on this one.")
    private Path target = Path.of("");

    @Option(names = "--download", description = "Fetch the backup, as one ZIP archive.")
    private boolean download;

    BackupCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Path path = target.toAbsolutePath().normalize();
        if (!download) {
            print(broker.post("/backup", Map.of("directory", path.toString()), PATIENCE));
            return;
        }
        if (Files.exists(path)) {
            throw new AdminClient.Failed(
                    path + " exists: nothing is overwritten", ExitStatus.FAILED);
        }
        try {
            JsonNode manifest = download(broker, path);
            print(manifest);
            manifest.path("warnings").forEach(each -> context.warn(each.asString()));
        } catch (IOException | StoreException e) {
            throw new AdminClient.Failed(
                    "the backup was not saved: " + FileErrors.describe(e), ExitStatus.FAILED);
        }
    }

    /** The file gets its name only once it is whole and on disk. */
    private JsonNode download(AdminClient broker, Path file)
            throws AdminClient.Failed, IOException {
        Path directory = Objects.requireNonNull(file.getParent());
        if (!Files.isDirectory(directory)) {
            throw new IOException("there is no directory " + directory);
        }
        Path part = Files.createTempFile(directory, file.getFileName() + ".", ".part");
        part.toFile().deleteOnExit(); // also after Ctrl-C
        try {
            context.printError("the broker is taking the backup");
            HttpResponse<InputStream> response =
                    broker.open("/api/v1/backup/archive", Map.of(), PATIENCE);
            long size = response.headers().firstValueAsLong(BackupArchive.SIZE_HEADER).orElse(0);
            try (InputStream in = response.body();
                    OutputStream out = Files.newOutputStream(part)) {
                copy(in, out, size);
            }
            ObjectNode manifest = (ObjectNode) BackupArchive.verify(part);
            DurableFiles.sync(part);
            DurableFiles.move(part, file);
            return manifest.put("file", file.toString()).put("bytes", Files.size(file));
        } finally {
            Files.deleteIfExists(part);
        }
    }

    private void copy(InputStream in, OutputStream out, long size) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long copied = 0;
        long shown = System.nanoTime();
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            out.write(buffer, 0, read);
            copied += read;
            if (System.nanoTime() - shown >= PROGRESS_NANOS) {
                shown = System.nanoTime();
                context.printError("downloaded %,d of %,d MiB".formatted(copied >> 20, size >> 20));
            }
        }
    }

    @Override
    protected void table(JsonNode answer) {
        printLine("Backed up to " + answer.path(download ? "file" : "directory").asString(""));
        if (!answer.path("stores").isEmpty()) {
            printLine(
                    "  "
                            + answer.path("stores")
                                    .valueStream()
                                    .map(JsonNode::asString)
                                    .collect(Collectors.joining(", ")));
        }
    }
}
