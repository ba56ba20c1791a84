package io.rotamq.server.cli;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.DataDirectory;
import io.rotamq.replication.DirectoryRestore;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.config.LoadedConfiguration;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.storage.Backup;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Turns a backup, or a stopped node's data directory, into a new data directory. */
@Command(
        name = "restore",
        description = {
            "Copies a backup into the configured data directory, for a broker that does not run.",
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

    RestoreCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try {
            LoadedConfiguration loaded = options.read(context.environment());
            options.warnings(loaded).forEach(context::warn);
            Path target = loaded.configuration().storeDirectory();
            Path store = backup.resolve(target.getFileName());
            if (DataDirectory.hasReplicas(store)) {
                DirectoryRestore.run(store, target).forEach(context::warn);
            } else {
                Backup.restore(backup, target);
            }
            context.out().println("Restored " + backup + " to " + target);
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
