package io.rotamq.server.cli;

import io.rotamq.api.ApiJson;
import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.config.settings.Settings;
import io.rotamq.config.settings.StreamSettings;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.apply.BrokerState;
import io.rotamq.server.cluster.folder.ClusterFolder;
import io.rotamq.server.doctor.Finding;
import io.rotamq.server.doctor.MachineChecks;
import io.rotamq.server.doctor.ProgramChecks;
import io.rotamq.server.doctor.StreamChecks;
import io.rotamq.server.doctor.UpgradeChecks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq doctor}. */
@Command(
        name = "doctor",
        description = {
            "Checks a running broker or cluster, or with FOLDER this machine before a start.",
            "Covers ports, names, clocks, certificates, disks, file limits, versions and replicas,"
                    + " and names the fix of each problem. Exits with 1 after an error.",
            "For the data of an earlier release, it also lists the upgrade steps that apply."
        })
public final class DoctorCommand extends RemoteCommand implements Callable<Integer> {
    @Mixin private JsonOptions api = new JsonOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER",
            description = "A folder with a rotamq.yaml, or a configuration file.")
    private @Nullable Path folder;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "As for start. A broker without a configuration file needs no FOLDER.")
    private @Nullable String data;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "With FOLDER: as for start.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--upgrade",
            description =
                    "List the upgrade steps even if this release has already started on the data.")
    private boolean upgrade;

    private final ObjectNode report = ApiJson.MAPPER.createObjectNode();
    private final ArrayNode findings = report.putArray("findings");

    public DoctorCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        int status = folder == null && data == null && !upgrade ? checkRunning() : checkFiles();
        if (status != ExitStatus.OK) {
            return status;
        }
        print(
                report,
                api.json,
                _ ->
                        printLine(
                                "Errors: %d, warnings: %d"
                                        .formatted(count("error"), count("warning"))));
        return count("error") > 0 ? ExitStatus.FAILED : ExitStatus.OK;
    }

    private int checkRunning() {
        if (!settings.isEmpty()) {
            context.printError("settings need a FOLDER or --data, as in rotamq doctor conf");
            return ExitStatus.USAGE;
        }
        int status = run(api.admin, this::ask);
        if (status == ExitStatus.FAILED) {
            context.printError("to check a node that does not run, use rotamq doctor FOLDER");
        }
        return status;
    }

    private void ask(AdminClient broker) throws AdminClient.Failed {
        broker.get("/api/v1/doctor", Map.of()).path("findings").forEach(this::add);
        List<StreamDefinition> declared =
                api.admin.configurationFile().map(this::streamsOf).orElse(List.of());
        if (!declared.isEmpty()) {
            // The file may have been edited since the broker read it.
            List<String> reported = findings.findValuesAsString("text");
            StreamChecks.compare(declared, BrokerState.read(broker).catalog()).stream()
                    .filter(finding -> !reported.contains(finding.text()))
                    .forEach(this::add);
        }
    }

    private List<StreamDefinition> streamsOf(Path file) {
        try {
            return StreamSettings.of(Values.of(YamlFile.read(file, Settings.SCHEMA))).declared();
        } catch (ConfigurationException e) {
            add(
                    new Finding(
                            "error",
                            "settings",
                            null,
                            FileErrors.describe(e),
                            "correct this before the next start"));
            return List.of();
        }
    }

    private int checkFiles() {
        Path file =
                folder != null && Files.isDirectory(folder)
                        ? folder.resolve(ClusterFolder.CONFIGURATION)
                        : folder;
        if (file != null && !Files.exists(file)) {
            context.printError(
                    file
                            + " does not exist; rotamq cluster init writes such a folder, and"
                            + " --data names a data directory");
            return ExitStatus.USAGE;
        }
        List<Assignment> assignments = new ArrayList<>();
        if (data != null) {
            assignments.add(Assignment.data(data));
        }
        settings.forEach(text -> assignments.add(Assignment.set(text)));
        Optional<UpgradeChecks> steps =
                upgradeChecks(file, assignments).filter(each -> upgrade || each.isDue());
        checkMachine(file, assignments, steps.isPresent());
        steps.ifPresent(each -> each.run(this::add));
        return ExitStatus.OK;
    }

    private Optional<UpgradeChecks> upgradeChecks(
            @Nullable Path file, List<Assignment> assignments) {
        if (file != null && !Files.isRegularFile(file)) {
            context.warn("no upgrade steps are listed, since " + file + " can be read only once");
            return Optional.empty();
        }
        try {
            return Optional.of(new UpgradeChecks(file, context.environment(), assignments));
        } catch (ConfigurationException _) {
            return Optional.empty(); // the check of the settings reports it
        }
    }

    private void checkMachine(
            @Nullable Path file, List<Assignment> assignments, boolean upgrading) {
        try {
            LoadedConfiguration loaded =
                    ConfigurationReader.read(file, context.environment(), assignments);
            if (upgrading) {
                MachineChecks.beforeUpgrade(loaded, this::add);
            } else {
                MachineChecks.beforeStart(loaded, this::add);
            }
            ProgramChecks.run(loaded.configuration(), this::add);
        } catch (ConfigurationException e) {
            String fix = "correct this, and run the doctor again for the other checks";
            add(new Finding("error", "settings", null, FileErrors.describe(e), fix));
        }
    }

    private void add(Finding finding) {
        add(ApiJson.MAPPER.<JsonNode>valueToTree(finding));
    }

    private void add(JsonNode finding) {
        findings.add(finding);
        if (api.json) {
            return;
        }
        String node = finding.hasNonNull("node") ? finding.path("node").asString() + ": " : "";
        String level = finding.path("level").asString();
        printLine(
                "%-8s %-13s %s%s"
                        .formatted(
                                level.equals("ok") ? level : level.toUpperCase(Locale.ROOT),
                                finding.path("check").asString(),
                                node,
                                finding.path("text").asString()));
        if (finding.hasNonNull("fix")) {
            printLine(" ".repeat(23) + "Fix: " + finding.path("fix").asString());
        }
        context.out().flush();
    }

    private long count(String level) {
        return findings.findValuesAsString("level").stream().filter(level::equals).count();
    }
}
