package io.rotamq.server.security;

import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.cluster.digest.FileInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users of a file, following its changes. Thread-safe. */
final class Users implements Passwords {
    private static final Logger LOG = LoggerFactory.getLogger(Users.class);
    private static final long STALE_NANOS = 2_000_000_000L;

    /**
     * How long the file must stay unchanged before missing users count as deleted. Editors rewrite
     * it in place, and a half-written file must not disconnect anyone.
     */
    private static final long SETTLE_NANOS = 400_000_000L;

    private final Path file;
    private volatile Map<String, Credential> credentials;
    private volatile @Nullable Digested digested;
    private volatile long refreshedAt = System.nanoTime();

    // Guarded by this.
    private Stamp stamp;
    private long loadedAt;
    private @Nullable Map<String, Credential> unsettled;
    private @Nullable String lastError;
    private boolean changed;

    /** Kept, because a file may have many users; made without the lock, which logins need. */
    private record Digested(Map<String, Credential> credentials, Digest digest) {}

    /** Size and inode reveal a replacement that keeps the modification time. */
    private record Stamp(FileTime modified, long size, @Nullable Object inode) {
        static Stamp of(Path file) throws IOException {
            try {
                BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                return new Stamp(now.lastModifiedTime(), now.size(), now.fileKey());
            } catch (IOException e) {
                throw new IOException(file + ": cannot read the users: " + FileErrors.cause(e), e);
            }
        }
    }

    private Users(Path file, Map<String, Credential> previous) throws IOException {
        this.file = file;
        this.stamp = Stamp.of(file); // before reading, to miss no change
        this.credentials = load(file, previous);
    }

    /**
     * Reads the file.
     *
     * @throws IOException when it cannot be used; the message is for operators
     */
    static Users open(Path file) throws IOException {
        return open(file, null);
    }

    /** Like {@link #open(Path)}, keeping the cached passwords of unchanged users. */
    static Users open(Path file, @Nullable Users previous) throws IOException {
        return new Users(file, previous == null ? Map.of() : previous.credentials);
    }

    @Override
    public void verify(String name, byte[] password) {
        refresh();
        Map<String, Credential> now = credentials;
        Credential credential = now.get(name);
        if (credential != null) {
            credential.verify(password);
        } else if (!now.isEmpty()) {
            // Takes as long as for a real user, so that timing reveals no names.
            now.values().iterator().next().stored().matches(password);
        }
    }

    Set<String> names() {
        return Collections.unmodifiableSet(credentials.keySet());
    }

    @Override
    public @Nullable Credential find(String name) {
        return credentials.get(name);
    }

    /** Whether the file was checked for changes a moment ago. */
    @Override
    public boolean isUpToDate() {
        return System.nanoTime() - refreshedAt < STALE_NANOS;
    }

    FileInUse inUse() {
        Map<String, Credential> now = credentials;
        Digested known = digested;
        if (known == null || !known.credentials().equals(now)) {
            known = new Digested(now, digest(now, Credential::stored));
            digested = known;
        }
        return new FileInUse(
                file, known.digest(), () -> digest(UsersFile.read(file), each -> each));
    }

    private static <T> Digest digest(Map<String, T> users, Function<T, StoredPassword> password) {
        return Digest.ofSet(
                users.entrySet().stream()
                        .map(each ->
                                List.of(each.getKey(), password.apply(each.getValue()).text())));
    }

    /** Checks the file; true if a user was deleted or got a new password since the last poll. */
    synchronized boolean poll() {
        refresh();
        boolean result = changed;
        changed = false;
        return result;
    }

    /** An invalid or missing file changes nothing. */
    synchronized void refresh() {
        refreshedAt = System.nanoTime();
        try {
            Stamp now = Stamp.of(file);
            if (!now.equals(stamp)) {
                reload(now);
            } else if (unsettled != null && refreshedAt - loadedAt >= SETTLE_NANOS) {
                LOG.info("Read {} users from {}", unsettled.size(), file);
                replace(unsettled);
                unsettled = null;
            }
            lastError = null;
        } catch (IOException e) {
            if (!Objects.equals(e.getMessage(), lastError)) {
                lastError = e.getMessage();
                LOG.warn("The users stay as they were: {}", lastError);
            }
        }
    }

    /** New users and passwords apply at once, deletions when the file has settled. */
    private void reload(Stamp now) throws IOException {
        Map<String, Credential> loaded = load(file, credentials);
        Map<String, Credential> merged = new LinkedHashMap<>(credentials);
        merged.putAll(loaded);
        replace(merged);
        unsettled = loaded;
        stamp = now;
        loadedAt = System.nanoTime();
    }

    private void replace(Map<String, Credential> next) {
        changed |= !next.entrySet().containsAll(credentials.entrySet());
        credentials = next;
    }

    private static Map<String, Credential> load(Path file, Map<String, Credential> previous)
            throws IOException {
        Map<String, Credential> loaded = new LinkedHashMap<>();
        for (Map.Entry<String, StoredPassword> user : UsersFile.read(file).entrySet()) {
            Credential known = previous.get(user.getKey());
            if (known == null || !known.stored().text().equals(user.getValue().text())) {
                known = new Credential(user.getValue());
            }
            loaded.put(user.getKey(), known);
        }
        return loaded;
    }
}
