package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.Confirmation;
import io.rotamq.commands.terminal.ExitStatus;
import picocli.CommandLine.Option;

/** How {@code groups purge} and {@code streams purge} say beforehand what they would drop. */
public final class PurgeOptions {
    @Option(names = "--dry-run", description = "Only count what would be purged.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "On a terminal, do not ask before unfinished jobs are dropped.")
    private boolean yes;

    /** Counts by a dry run. */
    @FunctionalInterface
    public interface Forecast {
        /** The sentences that say which unfinished jobs would be dropped; empty if none would. */
        String losses() throws AdminClient.Failed;
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** On a terminal it counts first, and asks if jobs would be dropped. */
    public void confirm(Forecast forecast) throws AdminClient.Failed {
        Confirmation terminal = yes || dryRun ? null : Confirmation.ofTerminal().orElse(null);
        if (terminal != null) {
            String losses = forecast.losses();
            if (!losses.isEmpty() && !terminal.ask(losses + " Go on?")) {
                throw new AdminClient.Failed("nothing was purged", ExitStatus.FAILED);
            }
        }
    }
}
