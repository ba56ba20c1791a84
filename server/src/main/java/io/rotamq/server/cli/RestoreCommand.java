package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.core.port.StoreException;
import io.rotamq.server.backup.BackupArchive;
import io.rotamq.server.backup.Restore;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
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
                    "The directory or archive that rotamq backup made, or the data directory of a"
                            + " stopped node.")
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
                    restore(target, cluster.enabled() || options.hasFile() ? cluster : null);
            context.out().println("Restored " + backup + " to " + target);
            restored.contents().forEach(line -> context.out().println("  " + line));
            restored.warnings().forEach(context::warn);
            return ExitStatus.OK;
        } catch (ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        } catch (StoreException | IOException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }

    private Restore.Result restore(Path target, @Nullable ClusterSettings cluster)
            throws IOException {
        if (!Files.isRegularFile(backup)) {
            return Restore.run(backup, target, cluster, storeOf);
        }
        if (!DurableFiles.list(target).isEmpty()) {
            throw new StoreException(target + " is not empty: nothing is overwritten");
        }
        // Beside the target, since the temporary directory may be small or in memory.
        Path unpacked = target.resolveSibling("restore-in-progress");
        DurableFiles.delete(unpacked);
        try {
            context.printError("unpacking %,d MiB".formatted(Files.size(backup) >> 20));
            BackupArchive.unpack(backup, Files.createDirectories(unpacked));
            return Restore.run(unpacked, target, cluster, storeOf);
        } finally {
            DurableFiles.delete(unpacked);
        }
    }
}
