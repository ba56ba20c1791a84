package io.rotamq.server.admin.resource;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.monitoring.status.Durability;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * {@code POST /backup} with {@code {"directory": "/absolute/path"}}: a path on the broker's
 * machine, written with the broker's permissions. An incomplete backup is kept, and answered with
 * an error.
 */
public record BackupHandler(Durability durability) implements Route.Handler {
    private static final String DIRECTORY = "directory";

    @Override
    public Object handle(ApiRequest request) throws ApiException, IOException {
        Path target = target(request.flatBody());
        Durability.BackedUp backup;
        try {
            Instant began = Instant.now();
            backup = durability.takeBackup(target);
            durability.backupDelivered(backup, began);
        } catch (StoreException e) {
            throw ApiException.conflict(FileErrors.describe(e));
        }
        if (!backup.warnings().isEmpty()) {
            throw ApiException.unavailable(Durability.incomplete(target, backup.warnings()));
        }
        Map<String, Object> answer = new LinkedHashMap<>(Map.of(DIRECTORY, target.toString()));
        if (!backup.stores().isEmpty()) {
            answer.put("stores", backup.stores());
        }
        return answer;
    }

    private static Path target(Map<String, String> body) throws ApiException {
        String text = body.get(DIRECTORY);
        if (text == null || body.size() > 1) {
            throw ApiException.badRequest("the body has \"directory\" and nothing else");
        }
        try {
            Path target = Path.of(text);
            if (target.isAbsolute()) {
                return target;
            }
        } catch (InvalidPathException e) {
            // Reported like a relative path.
        }
        throw ApiException.badRequest("directory: \"" + text + "\" is not an absolute path");
    }
}
