package io.rotamq.core.job.retry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;

/** The cause of a failed attempt, as the broker keeps it and passes it on. */
public final class ErrorText {
    /** The user property in which a worker gives it. */
    public static final String PROPERTY = "rotamq-error";

    public static final int MAX_BYTES = 1_024;

    public static final String CONNECTION_LOST =
            "the worker's connection ended while it had the job";

    public static final String TOO_LARGE =
            "the job is larger than the worker's Maximum Packet Size";

    /** Clients close the connection for some of these in a string [MQTT-1.5.4]. */
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\p{Cc}\\p{IsNoncharacter_Code_Point}]");

    private ErrorText() {}

    public static String timeout(long millis) {
        return "the worker did not answer in time (ack-timeout is " + millis + " ms)";
    }

    /** The start of a text, with spaces for its control characters. */
    public static String of(String text) {
        return UNPRINTABLE.matcher(start(text.getBytes(UTF_8))).replaceAll(" ").strip();
    }

    /** Decodes at most {@link #MAX_BYTES}, and no part of a character. */
    public static String start(byte[] utf8) {
        int length = Math.min(utf8.length, MAX_BYTES);
        while (length > MAX_BYTES - 3 && length < utf8.length && (utf8[length] & 0xC0) == 0x80) {
            length--;
        }
        return new String(utf8, 0, length, UTF_8);
    }
}
