package io.rotamq.server.security;

import static io.rotamq.server.security.record.AccessRecord.USER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The users of a file, and after them those that were added while running. The value of a user's
 * record is the hash as the file would have it. Thread-safe.
 */
public final class RuntimeUsers implements Passwords {
    /** Safe in a shell, a URL and a CSV file. */
    private static final String ALPHABET =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /** 190 bits cannot be guessed at any speed, so one iteration protects them. */
    private static final int SECRET_LENGTH = 32;

    private static final String GENERATED = PasswordHash.SCHEME + ":1:";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final @Nullable Users file;
    private final AccessRecords records;

    /** Of the chosen passwords only, so that a reconnect skips their slow hash. */
    private final Map<String, Credential> cache;

    /** Takes over the verified passwords of {@code previous}. */
    RuntimeUsers(@Nullable Users file, AccessRecords records, @Nullable RuntimeUsers previous) {
        this.file = file;
        this.records = records;
        this.cache = previous == null ? new ConcurrentHashMap<>() : previous.cache;
    }

    public static String newSecret() {
        StringBuilder secret = new StringBuilder(SECRET_LENGTH);
        byte[] random = new byte[SECRET_LENGTH + 8];
        while (secret.length() < SECRET_LENGTH) {
            RANDOM.nextBytes(random);
            for (byte each : random) {
                if ((each & 63) < ALPHABET.length() && secret.length() < SECRET_LENGTH) {
                    secret.append(ALPHABET.charAt(each & 63));
                }
            }
        }
        return secret.toString();
    }

    /** The value of a record; slow unless the password is from {@link #newSecret}. */
    public static String hash(String password, boolean generated) {
        return PasswordHash.of(password.getBytes(UTF_8), generated ? 1 : PasswordHash.ITERATIONS)
                .text();
    }

    public static boolean hasGeneratedSecret(AccessRecord user) {
        return user.value().startsWith(GENERATED);
    }

    @Override
    public @Nullable Credential find(String name) {
        Credential inFile = file == null ? null : file.find(name);
        return inFile != null ? inFile : added(name);
    }

    private @Nullable Credential added(String name) {
        AccessRecord user = records.find(USER, name);
        PasswordHash hash = user == null ? null : PasswordHash.parse(user.value());
        if (user == null || hash == null) {
            cache.remove(name);
            return null;
        }
        if (hasGeneratedSecret(user)) {
            return Credential.fast(hash);
        }
        return cache.compute(
                name,
                (_, known) ->
                        known != null && known.stored().text().equals(user.value())
                                ? known
                                : new Credential(hash));
    }

    @Override
    public void verify(String name, byte[] password) {
        if (file != null) {
            file.refresh();
        }
        Credential credential = find(name);
        if (credential != null) {
            credential.verify(password);
        } else if (file != null && !file.names().isEmpty()) {
            file.verify(name, password);
        } else {
            // Takes as long as for a real user, so that timing reveals no names.
            records.entries(USER)
                    .findFirst()
                    .map(user -> PasswordHash.parse(user.value()))
                    .ifPresent(hash -> hash.matches(password));
        }
    }

    @Override
    public boolean isUpToDate() {
        return file == null || file.isUpToDate();
    }
}
