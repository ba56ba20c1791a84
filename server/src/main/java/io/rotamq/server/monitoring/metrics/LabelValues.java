package io.rotamq.server.monitoring.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Bounds the length of label values: a topic filter can have 64 KiB. */
public final class LabelValues {
    private static final int MAX_CODE_POINTS = 200;
    private static final int DIGEST_BYTES = 16;

    private LabelValues() {}

    /** A truncated value ends in a digest, because duplicate labels would fail the scrape. */
    public static String bounded(String value) {
        if (value.codePointCount(0, value.length()) <= MAX_CODE_POINTS) {
            return value;
        }
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(value.getBytes(UTF_8));
            return value.substring(0, value.offsetByCodePoints(0, MAX_CODE_POINTS))
                    + "~"
                    + HexFormat.of().formatHex(digest, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
