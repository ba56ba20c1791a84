package io.rotamq.server.admin.access;

import io.rotamq.api.Caller;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.cluster.digest.FileInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current tokens. Each lookup checks the file's attributes, so a change applies to the next
 * request. Thread-safe.
 */
final class AdminTokens {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTokens.class);
    private final Path file;
    private String version;
    private Map<String, Caller> byHash;

    AdminTokens(Path file) throws IOException {
        this.file = file;
        this.version = version(file);
        this.byHash = TokensFile.read(file);
    }

    /** Looks up by hash, so timing reveals nothing about a token. */
    synchronized @Nullable Caller find(String token) {
        refresh();
        return byHash.get(TokensFile.hash(token));
    }

    synchronized FileInUse inUse() {
        refresh();
        return new FileInUse(file, digest(byHash), () -> digest(TokensFile.read(file)));
    }

    private static Digest digest(Map<String, Caller> byHash) {
        return Digest.ofSet(
                byHash.entrySet().stream().map(each -> fields(each.getKey(), each.getValue())));
    }

    private static List<String> fields(String hash, Caller caller) {
        return Stream.concat(
                        Stream.of(hash, caller.name(), caller.role().label()),
                        caller.topics().stream().map(String::valueOf).sorted().distinct())
                .toList();
    }

    private void refresh() {
        String current = version(file);
        if (!current.equals(version)) {
            version = current;
            try {
                byHash = TokensFile.read(file);
                LOG.info("Read {} admin tokens from {}", byHash.size(), file);
            } catch (IOException e) {
                LOG.error("The previous admin tokens stay in force: {}", e.getMessage());
            }
        }
    }

    private static String version(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.fileKey()
                    + " "
                    + now.lastModifiedTime()
                    + " "
                    + now.size()
                    + " "
                    + Files.isReadable(file);
        } catch (IOException e) {
            return "missing";
        }
    }
}
