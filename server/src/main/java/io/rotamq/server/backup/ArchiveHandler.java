package io.rotamq.server.backup;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Responder;
import io.rotamq.api.Route;
import io.rotamq.api.http.Exchange;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code POST /api/v1/backup/archive}: takes a backup into the data directory, sends it as a {@link
 * BackupArchive} and deletes it. One at a time, which bounds the disk that it takes, so a client
 * that falls silent is cut off.
 *
 * <p>With {@code idle-seconds}, the line is never silent for that long: empty lines are sent while
 * the backup is being taken, then a line of JSON, and then the archive. That client also says when
 * it has {@link #saved} the archive, since a written byte may never arrive.
 *
 * <p>Heartbeats on a second connection would not show that the first has gone silent.
 */
public final class ArchiveHandler implements Route.Handler {
    public static final String IDLE_SECONDS = "idle-seconds";

    /** For a client that names no limit, and may pipe the archive into something slow. */
    private static final Duration DEFAULT_IDLE = Duration.ofMinutes(10);

    private static final int HEARTBEATS_PER_LIMIT = 4;

    /** The status of an archive that may lack messages. It is sent all the same. */
    private static final int INCOMPLETE = 503;

    private final Durability durability;
    private final AtomicBoolean busy = new AtomicBoolean();

    private record Taken(Path directory, Durability.BackedUp backup, Instant time, long bytes) {}

    public ArchiveHandler(Durability durability) {
        this.durability = durability;
    }

    @Override
    public Object handle(ApiRequest request) throws ApiException, IOException {
        String seconds = request.fields(IDLE_SECONDS).get(IDLE_SECONDS);
        if (seconds != null && !seconds.matches("[1-9]\\d{0,4}")) {
            throw ApiRequest.invalid(IDLE_SECONDS, seconds, "a whole number from 1 to 99999");
        }
        Path directory =
                durability
                        .downloadDirectory()
                        .orElseThrow(() -> ApiException.conflict(Durability.STORES_NOTHING));
        if (!busy.compareAndSet(false, true)) {
            throw ApiException.conflict("another backup is being downloaded from this node");
        }
        if (seconds != null) {
            Duration idle = Duration.ofSeconds(Integer.parseInt(seconds));
            return (Responder) exchange -> takeAndSend(directory, idle, exchange);
        }
        Taken taken = null;
        try {
            taken = take(directory);
            return sender(taken);
        } catch (StoreException e) {
            throw ApiException.conflict(FileErrors.describe(e));
        } finally {
            if (taken == null) {
                finish(directory);
            }
        }
    }

    /**
     * {@code POST /api/v1/backup/saved}. Any node takes it, as a load balancer may pick another.
     */
    public Object saved(ApiRequest request) throws ApiException, IOException {
        String text = request.fields("time").getOrDefault("time", "");
        try {
            Instant now = Instant.now();
            Instant began = Instant.parse(text);
            Instant time = began.isAfter(now) ? now : began;
            durability.backupDelivered(new Durability.BackedUp(List.of(), List.of()), time);
            return Map.of("time", time.toString());
        } catch (DateTimeParseException e) {
            throw ApiRequest.invalid("time", text, "the time in the archive's rotamq-backup.json");
        }
    }

    private Taken take(Path directory) {
        Instant time = Instant.now();
        Durability.BackedUp backup = durability.takeBackup(directory);
        try {
            long bytes = 0;
            for (Path path : DurableFiles.walk(directory)) {
                bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
            }
            return new Taken(directory, backup, time, bytes);
        } catch (IOException e) {
            throw new StoreException("cannot read the backup: " + FileErrors.describe(e), e);
        }
    }

    private Responder sender(Taken taken) {
        return exchange -> {
            try {
                if (!taken.backup().warnings().isEmpty()) {
                    exchange.status(INCOMPLETE);
                }
                exchange.header(BackupArchive.SIZE_HEADER, Long.toString(taken.bytes()));
                exchange.limitIdleTime(DEFAULT_IDLE);
                send(taken, exchange.stream("application/zip"));
                durability.backupDelivered(taken.backup(), taken.time());
            } finally {
                finish(taken.directory());
            }
        };
    }

    private void takeAndSend(Path directory, Duration idle, Exchange exchange) throws IOException {
        CompletableFuture<Taken> taking =
                CompletableFuture.supplyAsync(() -> take(directory), Thread::startVirtualThread);
        CompletableFuture<Boolean> ended = taking.handle((_, _) -> true);
        try {
            exchange.limitIdleTime(idle);
            OutputStream out = exchange.stream("application/octet-stream");
            long pause = idle.toMillis() / HEARTBEATS_PER_LIMIT;
            do {
                writeLine(out, new byte[0]);
            } while (!ended.copy().completeOnTimeout(false, pause, TimeUnit.MILLISECONDS).join());
            if (taking.isCompletedExceptionally()) {
                writeLine(out, json(Map.of("error", describe(taking.exceptionNow()))));
            } else {
                Taken taken = taking.resultNow();
                List<String> warnings = taken.backup().warnings();
                writeLine(out, json(Map.of("bytes", taken.bytes(), "warnings", warnings)));
                send(taken, out);
            }
        } finally {
            ended.join(); // it writes to the directory until then
            finish(directory);
        }
    }

    private static String describe(Throwable failure) {
        return failure instanceof StoreException known
                ? FileErrors.describe(known)
                : failure.toString();
    }

    private static byte[] json(Map<String, ?> fields) {
        return JsonMapper.shared().writeValueAsBytes(fields);
    }

    private static void writeLine(OutputStream out, byte[] line) throws IOException {
        out.write(line);
        out.write('\n');
        out.flush();
    }

    private static void send(Taken taken, OutputStream out) throws IOException {
        Map<String, ?> manifest =
                Map.of(
                        "format", BackupArchive.FORMAT,
                        "time", taken.time().toString(),
                        "stores", taken.backup().stores(),
                        "warnings", taken.backup().warnings());
        BackupArchive.write(taken.directory(), manifest, out);
    }

    private void finish(Path directory) throws IOException {
        try {
            DurableFiles.delete(directory);
        } finally {
            busy.set(false);
        }
    }
}
