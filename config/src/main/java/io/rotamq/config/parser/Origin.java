package io.rotamq.config.parser;

import java.nio.file.Path;

/** Where a value comes from. */
public sealed interface Origin {
    /** An admin API request. */
    static Origin request() {
        return new Named("request");
    }

    /** The origin in messages: {@code rotamq.yaml:12}, a variable or an argument. */
    String describe();

    /** The directory against which a relative path in the value is resolved. */
    default Path base() {
        return Path.of("");
    }

    /** A line of a configuration file. Paths are relative to the file's directory. */
    record FileLine(Path file, int line) implements Origin {
        @Override
        public String describe() {
            return file + ":" + line;
        }

        @Override
        public Path base() {
            Path directory = file.getParent();
            return directory == null ? Path.of("") : directory;
        }
    }

    /**
     * An origin outside any file, such as a command-line argument without the value of a secret.
     */
    record Named(String describe) implements Origin {}

    /** Nobody wrote the value: it follows from the setting with that key. */
    record Implied(String key) implements Origin {
        @Override
        public String describe() {
            return "implied by " + key;
        }
    }
}
