package io.rotamq.runner.postgres;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The variables of the process, and the home directory in which libpq has its files. */
record Environment(Map<String, String> variables) {
    /** Null if it is not set or empty. */
    @Nullable String variable(String name) {
        String value = variables.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    Path inHome(String file) {
        return Path.of(
                Objects.requireNonNullElse(variable("HOME"), System.getProperty("user.home")),
                file);
    }

    /** Omits the variables, which hold passwords. */
    @Override
    public String toString() {
        return "Environment";
    }
}
