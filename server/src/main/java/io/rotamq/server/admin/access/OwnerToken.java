package io.rotamq.server.admin.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.commands.connection.OwnerProof;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.TextFile;
import io.rotamq.server.security.SecretFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The admin token that a broker without a tokens file makes for whoever can read its data
 * directory. The file is read at each use, so deleting it replaces the token. Thread-safe.
 */
public final class OwnerToken {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerToken.class);

    private final Path file;
    private final BooleanSupplier required;

    /**
     * @param required whether the broker now restricts its clients, which an open admin port would
     *     undo
     */
    public OwnerToken(Path data, BooleanSupplier required) {
        this.file = data.toAbsolutePath().normalize().resolve(OwnerProof.FILE_NAME);
        this.required = required;
    }

    /** Makes the token at a start. A failure, as on a full disk, must not keep the clients out. */
    public void prepare() {
        try {
            if (Files.exists(file)
                    && Files.getPosixFilePermissions(file)
                            .contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("Every user could read {}, so it gets a new token", file);
                Files.delete(file);
            }
            var _ = readOrCreate();
            if (isRequired()) {
                LOG.info("The dashboard and the admin API need the token in {}", file);
            }
        } catch (IOException e) {
            LOG.error(problem(e));
        }
    }

    public boolean isRequired() {
        return required.getAsBoolean();
    }

    Path file() {
        return file;
    }

    boolean matches(String token) throws ApiException {
        try {
            return MessageDigest.isEqual(token.getBytes(UTF_8), readOrCreate().getBytes(UTF_8));
        } catch (IOException e) {
            throw ApiException.unavailable(problem(e));
        }
    }

    Optional<String> prove(String challenge, InetSocketAddress broker) {
        try {
            return Optional.of(OwnerProof.of(file, readOrCreate(), challenge, broker));
        } catch (IOException e) { // the refusal of the request says why
            return Optional.empty();
        }
    }

    private synchronized String readOrCreate() throws IOException {
        String token = Files.exists(file) ? TextFile.read(file, 1).strip() : "";
        if (token.isEmpty()) {
            token = TokensFile.newToken();
            Files.createDirectories(file.resolveSibling(""));
            Files.deleteIfExists(file); // or its mode would stay
            SecretFile.write(file, token + "\n");
        }
        return token;
    }

    private String problem(IOException failure) {
        return "cannot keep the admin token in %s: %s; make node.data writable, or set admin.tokens-file"
                .formatted(file, FileErrors.cause(failure));
    }
}
