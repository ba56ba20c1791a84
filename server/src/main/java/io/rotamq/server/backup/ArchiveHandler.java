package io.rotamq.server.backup;

import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerResponse;
import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.mqtt.Internal;
import io.rotamq.server.status.Durability;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code POST /api/v1/backup/archive}: takes a backup into the data directory, sends it as a {@link
 * BackupArchive} and deletes it. One at a time, which bounds the disk that it takes.
 */
@Internal
public final class ArchiveHandler implements Route.Handler {
    private final Durability durability;
    private final AtomicBoolean busy = new AtomicBoolean();

    public ArchiveHandler(Durability durability) {
        this.durability = durability;
    }

    @Override
    public Object handle(ApiRequest request) throws ApiException, IOException {
        request.fields();
        Path directory =
                durability
                        .downloadDirectory()
                        .orElseThrow(() -> ApiException.conflict(Durability.STORES_NOTHING));
        if (!busy.compareAndSet(false, true)) {
            throw ApiException.conflict("another backup is being downloaded from this node");
        }
        boolean taken = false;
        try {
            Instant time = Instant.now();
            Durability.BackedUp backup = durability.takeBackup(directory);
            Map<String, ?> manifest =
                    Map.of(
                            "format", BackupArchive.FORMAT,
                            "time", time.toString(),
                            "stores", backup.stores(),
                            "warnings", backup.warnings());
            taken = true;
            return (Handler) (_, response) -> send(directory, manifest, response, backup, time);
        } catch (StoreException e) {
            throw ApiException.conflict(FileErrors.describe(e));
        } finally {
            if (!taken) {
                finish(directory);
            }
        }
    }

    private void send(
            Path directory,
            Map<String, ?> manifest,
            ServerResponse response,
            Durability.BackedUp backup,
            Instant time)
            throws IOException {
        try {
            long bytes = 0;
            for (Path path : DurableFiles.walk(directory)) {
                bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
            }
            response.header("Content-Type", "application/zip")
                    .header(BackupArchive.SIZE_HEADER, Long.toString(bytes));
            BackupArchive.write(directory, manifest, response.outputStream());
            durability.backupDelivered(backup, time);
        } finally {
            finish(directory);
        }
    }

    private void finish(Path directory) throws IOException {
        try {
            DurableFiles.delete(directory);
        } finally {
            busy.set(false);
        }
    }
}
