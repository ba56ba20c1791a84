package io.rotamq.server.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A stored password: {@code pbkdf2-sha512:iterations:salt:hash}, with salt and hash in Base64.
 * Computing it is deliberately slow.
 */
record PasswordHash(int iterations, byte[] salt, byte[] hash) implements StoredPassword {
    static final String SCHEME = "pbkdf2-sha512";

    /** Makes guessing costly, yet lets thousands of devices log in after a restart. */
    static final int ITERATIONS = 100_000;

    static final int MOST_ITERATIONS = 10_000_000;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Hashes with a random salt. */
    static PasswordHash of(byte[] password, int iterations) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return new PasswordHash(iterations, salt, derive(password, salt, iterations));
    }

    /** Parses a hash; null if it is malformed. */
    static @Nullable PasswordHash parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 4 || !parts[0].equals(SCHEME)) {
            return null;
        }
        try {
            int iterations = Integer.parseInt(parts[1]);
            byte[] salt = Base64.getDecoder().decode(parts[2]);
            byte[] hash = Base64.getDecoder().decode(parts[3]);
            boolean usable =
                    iterations > 0
                            && iterations <= MOST_ITERATIONS
                            && salt.length > 0
                            && hash.length == HASH_BYTES;
            return usable ? new PasswordHash(iterations, salt, hash) : null;
        } catch (IllegalArgumentException e) { // not a number, not Base64
            return null;
        }
    }

    @Override
    public boolean matches(byte[] password) {
        return MessageDigest.isEqual(hash, derive(password, salt, iterations));
    }

    @Override
    public String text() {
        Base64.Encoder base64 = Base64.getEncoder();
        return String.join(
                ":",
                SCHEME,
                Integer.toString(iterations),
                base64.encodeToString(salt),
                base64.encodeToString(hash));
    }

    /** The JDK's API takes characters; Latin-1 maps each byte to one, so any password works. */
    private static byte[] derive(byte[] password, byte[] salt, int iterations) {
        char[] characters = new char[password.length];
        for (int i = 0; i < password.length; i++) {
            characters[i] = (char) (password[i] & 0xFF);
        }
        PBEKeySpec spec = new PBEKeySpec(characters, salt, iterations, HASH_BYTES * 8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has it", e);
        } finally {
            spec.clearPassword();
        }
    }
}
