package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.replication.MajorityRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code rotamq cluster recover}. It needs no admin port, which serves little without a majority.
 */
@Command(
        name = "recover",
        description = {
            "Starts a cluster that has lost most of its disks again from the replicas that are"
                    + " left.",
            "Run it on one node that still has its data, running or not, with the options of start."
                + " The others join by themselves. Writes that only the lost disks had are missing."
        })
final class RecoverCommand implements Callable<Integer> {
    private final CommandContext context;

    @Mixin private ConfigurationOptions options = new ConfigurationOptions();

    @Option(
            names = "--force",
            description =
                    "Also if the other nodes have not come back with empty disks. Any that still"
                            + " run start again and join the recovery.")
    private boolean force;

    RecoverCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        try {
            Path store = options.read(context.environment()).configuration().storeDirectory();
            Optional<Path> already = MajorityRecovery.alreadyKeptIn(store, force);
            if (already.isPresent()) {
                context.out()
                        .printf(
                                "This node has already joined a recovery; follow its log.%nIts"
                                    + " former data stays in %s: remove that once the cluster is"
                                    + " ready.%n",
                                already.get());
                return ExitStatus.OK;
            }
            Path kept = MajorityRecovery.request(store, force);
            context.out()
                    .printf(
                            "Requested. The node recovers now if it runs, or else at its next"
                                + " start; follow its log.%nIts present data stays in %s: remove"
                                + " that once the cluster is ready.%n",
                            kept);
            return ExitStatus.OK;
        } catch (ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }
}
