package io.rotamq.server.cli;

import io.rotamq.bridge.remote.Credentials;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.server.security.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Inspects the configuration without starting a broker. */
@Command(name = "config", description = "Checks or shows the configuration.")
final class ConfigCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    private ConfigCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new ConfigCommand())
                .addSubcommand(new Check(context))
                .addSubcommand(new Show(context));
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    /** Says whether the broker would start with a file. */
    @Command(
            name = "check",
            description = "Checks a configuration file, ignoring environment variables.")
    static final class Check implements Callable<Integer> {
        private final CommandContext context;

        @Spec private CommandSpec spec = CommandSpec.create();

        @Parameters(arity = "0..1", paramLabel = "FILE", description = "The configuration file.")
        private @Nullable Path argument;

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "The configuration file, as an option.")
        private @Nullable Path option;

        Check(CommandContext context) {
            this.context = context;
        }

        @Override
        public Integer call() {
            Path file = argument == null ? option : argument;
            if (file == null || (argument != null && option != null)) {
                throw new ParameterException(spec.commandLine(), "Give one configuration file");
            }
            try {
                LoadedConfiguration loaded = ConfigurationReader.read(file, Map.of(), List.of());
                Security.check(loaded.configuration().security()).forEach(context::warn);
                Credentials.check(loaded.configuration().bridges());
                loaded.warnings().forEach(context::warn);
                long count = loaded.settingsSet();
                String settings = count == 1 ? " setting" : " settings";
                context.out().println(file + ": ok, " + count + settings);
                return ExitStatus.OK;
            } catch (ConfigurationException | IOException e) {
                context.printError(e);
                return ExitStatus.USAGE;
            }
        }
    }

    /** Shows the settings that {@code start} would use with the same options. */
    @Command(
            name = "show",
            description = {
                "Shows the value of every setting and where it came from, as a configuration file.",
                "Takes the options and the environment of start."
            })
    static final class Show implements Callable<Integer> {
        private final CommandContext context;

        @Mixin private ConfigurationOptions options = new ConfigurationOptions();

        Show(CommandContext context) {
            this.context = context;
        }

        @Override
        public Integer call() {
            try {
                LoadedConfiguration loaded = options.read(context.environment());
                options.warnings(loaded).forEach(context::warn);
                loaded.lines().forEach(this::print);
                return ExitStatus.OK;
            } catch (ConfigurationException e) {
                context.printError(e);
                return ExitStatus.USAGE;
            }
        }

        private void print(LoadedConfiguration.Line line) {
            String assignment = line.key() + ": " + line.value();
            context.out().printf("%-52s # %s%n", assignment, line.origin());
        }
    }
}
