package io.rotamq.server.security;

import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/**
 * A hash written by {@code mosquitto_passwd}: salted SHA-512 ({@code $6$}), PBKDF2 ({@code $7$}) or
 * Argon2id. Bouncy Castle computes them: the JDK has no Argon2, and its PBKDF2 takes no raw bytes.
 */
record MosquittoHash(String text, byte[] hash, UnaryOperator<byte[]> function)
        implements StoredPassword {
    private static final Pattern FORMAT =
            Pattern.compile(
                    "\\$(?:6|7\\$(?<iterations>[1-9]\\d{0,6})|argon2id\\$v=19\\$"
                            + "m=(?<memory>[1-9]\\d{0,6}),t=(?<passes>[1-9]\\d?),"
                            + "p=(?<lanes>[1-9]\\d?))\\$(?<salt>[^$]+)\\$(?<hash>[^$]+)");
    private static final int SHA512_BYTES = 64;
    private static final int MIN_ARGON2_BYTES = 16;

    /** Each concurrent login allocates this much heap at most. */
    private static final int MAX_ARGON2_KIB = 64 * 1024;

    /** Null if the text is no such hash, or its cost is out of bounds. */
    static @Nullable MosquittoHash parse(String text) {
        Matcher fields = FORMAT.matcher(text);
        try {
            return fields.matches() ? of(fields) : null;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    private static @Nullable MosquittoHash of(Matcher fields) {
        byte[] salt = Base64.getDecoder().decode(fields.group("salt"));
        byte[] hash = Base64.getDecoder().decode(fields.group("hash"));
        if (fields.group("memory") != null) {
            Argon2Parameters cost =
                    new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                            .withMemoryAsKB(Integer.parseInt(fields.group("memory")))
                            .withIterations(Integer.parseInt(fields.group("passes")))
                            .withParallelism(Integer.parseInt(fields.group("lanes")))
                            .withSalt(salt)
                            .build();
            return hash.length < MIN_ARGON2_BYTES || cost.getMemory() > MAX_ARGON2_KIB
                    ? null
                    : new MosquittoHash(fields.group(), hash, p -> argon2(p, cost, hash.length));
        }
        String iterations = fields.group("iterations");
        UnaryOperator<byte[]> function =
                iterations == null
                        ? p -> sha512(p, salt)
                        : p -> pbkdf2(p, salt, Integer.parseInt(iterations));
        return hash.length == SHA512_BYTES
                ? new MosquittoHash(fields.group(), hash, function)
                : null;
    }

    @Override
    public boolean matches(byte[] password) {
        return MessageDigest.isEqual(hash, function.apply(password));
    }

    private static byte[] sha512(byte[] password, byte[] salt) {
        SHA512Digest digest = new SHA512Digest();
        digest.update(password, 0, password.length);
        digest.update(salt, 0, salt.length);
        byte[] derived = new byte[SHA512_BYTES];
        digest.doFinal(derived, 0);
        return derived;
    }

    private static byte[] pbkdf2(byte[] password, byte[] salt, int iterations) {
        PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA512Digest());
        generator.init(password, salt, iterations);
        return ((KeyParameter) generator.generateDerivedParameters(SHA512_BYTES * Byte.SIZE))
                .getKey();
    }

    private static byte[] argon2(byte[] password, Argon2Parameters cost, int length) {
        Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(cost);
        byte[] derived = new byte[length];
        generator.generateBytes(password, derived);
        return derived;
    }
}
