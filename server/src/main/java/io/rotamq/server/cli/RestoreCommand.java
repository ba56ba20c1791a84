package io.rotamq.server.cli;

import io.rotamq.core.port.StoreException;
import io.rotamq.server.backup.Restore;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.config.LoadedConfiguration;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.settings.ClusterSettings;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Turns a backup, or a stopped node's data directory, into a new data directory. */
@Command(
        name = "restore",
        description = {
            "Copies a backup into the configured data directory, for a broker that does not run.",
            "It lists what it restored, and refuses a backup that this node cannot hold.",
            "Nothing is overwritten: a data directory that holds a store is refused."
        })
final class RestoreCommand implements Callable<Integer> {
    private final CommandContext context;

    @Mixin private ConfigurationOptions options = new ConfigurationOptions();

    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description =
                    "What rotamq backup made, or the data directory of a stopped node with"
                            + " replicas.")
    private Path backup = Path.of("");

    @Option(
            names = "--store-of",
            paramLabel = "NODE",
            description = "Without replicas: the node whose store to take from a cluster's backup.")
    private @Nullable String storeOf;

    RestoreCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try {
            LoadedConfiguration loaded = options.read(context.environment());
            options.warnings(loaded).forEach(context::warn);
            Path target = loaded.configuration().storeDirectory();
            ClusterSettings cluster = loaded.configuration().cluster();
            Restore.Result restored =
                    Restore.run(
                            backup,
                            target,
                            cluster.enabled() || options.hasFile() ? cluster : null,
                            storeOf);
            context.out().println("Restored " + backup + " to " + target);
            restored.contents().forEach(line -> context.out().println("  " + line));
            restored.warnings().forEach(context::warn);
            return ExitStatus.OK;
        } catch (ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        } catch (StoreException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }
}
