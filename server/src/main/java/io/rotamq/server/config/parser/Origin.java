package io.rotamq.server.config.parser;

import java.nio.file.Path;

/** Where a value comes from. The variants are in ascending precedence. */
public sealed interface Origin {

    /** The origin in messages: {@code rotamq.yaml:12}, a variable or an argument. */
    String describe();

    /** The directory against which a relative path in the value is resolved. */
    default Path base() {
        return Path.of("");
    }

    /** The built-in default. */
    record Default() implements Origin {
        @Override
        public String describe() {
            return "default";
        }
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

    /** An admin API request. */
    record Request() implements Origin {
        @Override
        public String describe() {
            return "request";
        }
    }

    /** An environment variable. */
    record Environment(String variable) implements Origin {
        @Override
        public String describe() {
            return "environment variable " + variable;
        }
    }

    /** A command-line argument, without the value of a secret. */
    record CommandLine(String argument) implements Origin {
        @Override
        public String describe() {
            return argument;
        }
    }
}
