package io.rotamq.tools.qualify;

import io.rotamq.tools.client.EndpointOptions;
import io.rotamq.tools.client.GracefulStop;
import io.rotamq.tools.client.Terminal;
import io.rotamq.tools.qualify.report.Capabilities;
import io.rotamq.tools.qualify.report.CheckResult;
import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.report.PacketLog;
import io.rotamq.tools.qualify.report.Report;
import io.rotamq.tools.qualify.report.ReportFiles;
import io.rotamq.tools.qualify.report.Verdict;
import io.rotamq.tools.qualify.scenario.Check;
import io.rotamq.tools.qualify.scenario.CheckEndedException;
import io.rotamq.tools.qualify.scenario.CheckRunner;
import io.rotamq.tools.qualify.scenario.RunSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code rotamq qualify}: runs the checks against a broker, shows progress and writes reports. */
@Command(
        name = "qualify",
        sortOptions = false,
        abbreviateSynopsis = true,
        exitCodeOnExecutionException = QualifyCommand.COULD_NOT_RUN,
        description = "Test how any MQTT 5 broker handles shared and overlapping subscriptions.",
        footer = {"", "Exit status: 0 no violation, 1 a violation, 2 could not run."})
public final class QualifyCommand implements Callable<Integer> {
    static final int VIOLATION = 1;
    static final int COULD_NOT_RUN = 2;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Where to write report.html, report.json and packets.jsonl (required).")
    private Path directory = Path.of("");

    @Mixin private EndpointOptions endpoint = new EndpointOptions();
    @Mixin private RunOptions options = new RunOptions();
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        RunSettings settings;
        List<Check> checks;
        try {
            settings = options.settings(endpoint.endpoint());
            checks = options.checks();
        } catch (IllegalArgumentException e) {
            warn(String.valueOf(e.getMessage()));
            return COULD_NOT_RUN;
        }
        try (GracefulStop stop = new GracefulStop(() -> warn("stopping after the current check"))) {
            if (!Files.isWritable(Files.createDirectories(directory))) {
                throw new AccessDeniedException(directory.toString());
            }
            return qualify(settings, checks, stop);
        } catch (CheckEndedException e) {
            warn(
                    "no MQTT 5 connection to "
                            + settings.endpoint().address()
                            + ": "
                            + e.finding()
                                    .observed()
                                    .replaceFirst("^(probe|cannot connect to \\S+): ", ""));
        } catch (IOException e) {
            warn("cannot write to " + directory + ": " + describe(e));
        }
        return COULD_NOT_RUN;
    }

    private int qualify(RunSettings settings, List<Check> checks, GracefulStop stop)
            throws IOException {
        Instant started = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String broker = settings.endpoint().address().toString();
        PacketLog log = new PacketLog();
        List<CheckResult> results = new ArrayList<>();
        Capabilities capabilities;
        try (CheckRunner runner = new CheckRunner(settings, log)) {
            print("Qualifying " + broker + " under " + settings.topicPrefix() + "/");
            capabilities = runner.probe();
            for (Check check : checks) {
                CheckResult result = runner.run(stop.isRequested() ? skipped(check) : check);
                results.add(result);
                print(
                        "[%2d/%d] %-19s %s: %s"
                                .formatted(
                                        results.size(),
                                        checks.size(),
                                        check.id(),
                                        result.heading(),
                                        result.finding().observed()));
                result.cleanupFailures().forEach(failure -> warn("could not remove " + failure));
            }
        }
        Report report =
                new Report(
                        broker,
                        started,
                        settings.topicPrefix(),
                        settings.shareName(),
                        settings.timeout().toMillis(),
                        settings.settle().toMillis(),
                        capabilities,
                        results);
        print(report.summary());
        report.risks()
                .forEach(risk ->
                        print(
                                "  Risk of %s (%s): %s"
                                        .formatted(
                                                risk.finding().risk(),
                                                risk.id(),
                                                risk.finding().observed())));
        log.write(directory);
        print("Report: " + ReportFiles.write(report, directory));
        if (report.count(Verdict.VIOLATES) > 0) {
            return VIOLATION;
        }
        return report.count(Verdict.NOT_RUN) > 0 ? COULD_NOT_RUN : 0;
    }

    private static Check skipped(Check check) {
        return new Check(
                check.id(),
                check.method(),
                _ -> new Finding(Verdict.NOT_RUN, null, "the run was interrupted"));
    }

    private static String describe(IOException failure) {
        return switch (failure) {
            case FileAlreadyExistsException _ -> "it is not a directory";
            case AccessDeniedException _ -> "permission denied";
            case NoSuchFileException _ -> "it cannot be created";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private void print(String line) {
        Terminal.println(spec.commandLine().getOut(), line);
    }

    private void warn(String message) {
        Terminal.println(spec.commandLine().getErr(), "rotamq: " + message);
    }
}
