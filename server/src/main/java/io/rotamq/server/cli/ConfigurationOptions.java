package io.rotamq.server.cli;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a configuration. */
final class ConfigurationOptions {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The configuration file (rotamq.yaml). Without it: defaults only.")
    private @Nullable Path file;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for persistent state; the same as node.data.")
    private @Nullable String data;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting; overrides file and environment. Can be repeated.")
    private List<String> assignments = new ArrayList<>();

    boolean hasFile() {
        return file != null;
    }

    LoadedConfiguration read(Map<String, String> environment) throws ConfigurationException {
        return source(environment).load();
    }

    ConfigurationSource source(Map<String, String> environment) throws ConfigurationException {
        List<Assignment> all = new ArrayList<>();
        if (data != null) {
            all.add(Assignment.data(data));
        }
        assignments.forEach(text -> all.add(Assignment.set(text)));
        return new ConfigurationSource(file, environment, all);
    }

    /**
     * The warnings of a configuration, and one for a file in the working directory that is unused.
     */
    List<String> warnings(LoadedConfiguration loaded) {
        List<String> warnings = new ArrayList<>(loaded.warnings());
        for (String name : List.of("rotamq.yaml", "rotamq.yml")) {
            if (file == null && Files.exists(Path.of(name))) {
                warnings.add("./" + name + " is not read; to use it, add --config " + name);
            }
        }
        return warnings;
    }
}
