package io.rotamq.core.stream.model;

/**
 * Some recent messages of a stream.
 *
 * @param withoutKey those of them that lack the stream's key, and so go by their publisher
 */
public record KeySample(int messages, int withoutKey) {
    public static final KeySample NONE = new KeySample(0, 0);

    /** Fewer could be somebody's first tries. */
    private static final int MIN_MESSAGES = 5;

    public KeySample plus(KeySample other) {
        return new KeySample(messages + other.messages, withoutKey + other.withoutKey);
    }

    public boolean mostLackTheKey() {
        return messages >= MIN_MESSAGES && 2 * withoutKey > messages;
    }
}
