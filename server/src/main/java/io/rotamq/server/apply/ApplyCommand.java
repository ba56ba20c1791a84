package io.rotamq.server.apply;

import io.rotamq.api.ApiJson;
import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.declaration.DeclarationFile;
import io.rotamq.config.parser.ConfigurationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq apply}. */
@Command(
        name = "apply",
        headerHeading = "Example:%n  rotamq apply groups.yaml --dry-run%n%n",
        description = {
            "Makes the durable groups, streams and access rules of a running broker match a file,"
                    + " and prints the differences.",
            "It checks the whole file before it changes anything, and changes nothing the second"
                    + " time. rotamq export writes such a file."
        })
public final class ApplyCommand extends JsonApiCommand {
    private static final int MAX_NAMED = 10;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "YAML with groups, streams and acl; - for standard input.")
    private Path path = Path.of("");

    @Option(names = "--dry-run", description = "Print the differences, and change nothing.")
    private boolean dryRun;

    @Option(
            names = "--prune",
            description =
                    "Also delete the groups, streams and access rules that the file does not list,"
                            + " if it has that section.")
    private boolean prune;

    @Option(
            names = "--discard",
            description =
                    "Give up the jobs and messages that lower limits, a new key or --prune remove.")
    private boolean discard;

    @Option(
            names = "--force",
            description =
                    "Change the access rules although sessions lose what the first rules do not"
                        + " allow, or workers may not finish the jobs from before a new filter.")
    private boolean force;

    private @Nullable DeclarationFile file;

    public ApplyCommand(CommandContext context) {
        super(context);
    }

    /** A mistake that the file shows by itself is reported without waiting for a broker. */
    @Override
    public Integer call() {
        try {
            file = DeclarationFile.read(path.toString().equals("-") ? Path.of("/dev/stdin") : path);
        } catch (ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
        file.warnings().forEach(context::warn);
        return super.call();
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Plan plan;
        try {
            plan =
                    Plan.of(
                            Objects.requireNonNull(file),
                            new Plan.Consent(prune, discard, force),
                            broker);
        } catch (ConfigurationException e) {
            throw new AdminClient.Failed(String.valueOf(e.getMessage()), ExitStatus.USAGE);
        }
        plan.warnings().forEach(context::warn);
        ObjectNode report = ApiJson.MAPPER.createObjectNode().put("dry-run", dryRun);
        ArrayNode made = report.putArray("changes");
        List<Change> changes = plan.changes();
        for (Change change : changes) {
            if (!dryRun) {
                make(plan, change, broker, made.size(), changes.size());
            }
            ObjectNode view =
                    made.addObject()
                            .put("action", change.action())
                            .put("subject", change.subject());
            change.details().forEach(view.putArray("details")::add);
            if (!printsJson()) {
                printLine(change.action() + " " + change.subject());
                change.details().forEach(line -> printLine("  " + line));
            }
        }
        plan.kept().forEach(report.putArray("kept")::add);
        print(report);
    }

    private static void make(Plan plan, Change change, AdminClient broker, int made, int all)
            throws AdminClient.Failed {
        try {
            plan.make(change, broker);
        } catch (AdminClient.Failed e) {
            throw new AdminClient.Failed(
                    "cannot %s %s: %s. %d of %d changes were made; apply the file again for the rest"
                            .formatted(
                                    change.action(), change.subject(), e.getMessage(), made, all),
                    ExitStatus.FAILED);
        }
    }

    @Override
    protected void table(JsonNode report) {
        int count = report.path("changes").size();
        String changes = count + (count == 1 ? " change" : " changes");
        if (count == 0) {
            printLine("Nothing to change.");
        } else {
            printLine(
                    dryRun
                            ? "Without --dry-run, this makes " + changes + "."
                            : "Made " + changes + ".");
        }
        List<String> kept = report.path("kept").valueStream().map(JsonNode::asString).toList();
        if (!kept.isEmpty()) {
            printLine("Not in the file, and deleted only with --prune: " + some(kept) + ".");
        }
    }

    static String some(List<String> items) {
        return String.join(", ", items.subList(0, Math.min(MAX_NAMED, items.size())))
                + (items.size() > MAX_NAMED ? ", and " + (items.size() - MAX_NAMED) + " more" : "");
    }
}
