package io.rotamq.config.parser;

import io.rotamq.formats.text.Tokens;

/**
 * An invalid configuration. The message is one line for the operator, with the origin, the key, the
 * value and what is allowed. It has no stack trace, because the error is in the input.
 */
public final class ConfigurationException extends Exception {
    private static final long serialVersionUID = 1L;

    public ConfigurationException(String message) {
        super(message, null, false, false);
    }

    public static ConfigurationException at(Origin origin, String key, String problem) {
        return new ConfigurationException(
                origin.describe() + ": " + Tokens.abbreviate(key) + ": " + problem);
    }
}
