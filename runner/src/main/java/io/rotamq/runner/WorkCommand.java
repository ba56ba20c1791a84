package io.rotamq.runner;

import io.rotamq.runner.handler.JobHandler;
import io.rotamq.runner.metrics.MetricsServer;
import io.rotamq.runner.output.OutputHandler;
import io.rotamq.tools.client.OptionValues;
import io.rotamq.tools.client.Terminal;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rotamq work}. */
@Command(
        name = "work",
        sortOptions = false,
        usageHelpWidth = 100,
        customSynopsis = {
            "rotamq work (--group NAME | FILTER) [OPTIONS]",
            "                   (--database URL | --kafka SERVERS | --http URL | -- COMMAND...)",
            "       rotamq work --config FILE [OPTIONS]"
        },
        description = {
            "Runs a command, calls an endpoint, or writes to a database or Kafka for each job.",
            "",
            "  rotamq work --group mailer --concurrency 8 -- ./send.sh",
            ""
        },
        footer = {
            "",
            "A command gets the payload on standard input, and JOB_TOPIC, JOB_KEY and more in its"
                    + " environment. Its exit status 0 means done, 65 dead, and any other a retry.",
            "An endpoint gets a POST with the headers Job-Topic, Job-Key and more. 2xx means"
                    + " done; 408, 421, 425, 429, 5xx and no answer a retry; other 4xx dead.",
            "The runner pauses, and gives its jobs back without using attempts, if it cannot"
                    + " connect or start the command (status 126 or 127), or if all jobs get a"
                    + " redirect, 401, 403, 404 or 503.",
            "",
            "Exit status: 0 stopped by a signal or --until-empty, 1 refused by the broker or"
                    + " stopped with jobs unfinished, 2 wrong usage or set-up."
        })
public final class WorkCommand implements Callable<Integer> {
    private final BiConsumer<Duration, Runnable> onStop;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILTER",
            description = "The group, such as '$share/billing/orders/#'.")
    private @Nullable String first;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "A program and its arguments. No shell reads them.")
    private List<String> command = new ArrayList<>();

    @Mixin private WorkOptions options = new WorkOptions();
    @Mixin private HandlerOptions handlerOptions = new HandlerOptions();

    @Option(
            names = "--metrics",
            paramLabel = "[HOST:]PORT",
            description = "Serve /metrics and /health there. The default host is 127.0.0.1.")
    private @Nullable String metrics;

    @Option(
            names = "--status-interval",
            paramLabel = "TIME",
            description = "How often to print a status line; 0 for never (default: 10s).")
    private String statusInterval = "10s";

    @Spec private CommandSpec spec = CommandSpec.create();

    /**
     * @param onStop registers the action for a stop signal, with the time that stopping may take
     */
    public WorkCommand(BiConsumer<Duration, Runnable> onStop) {
        this.onStop = onStop;
    }

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter err = spec.commandLine().getErr();
        Consumer<String> log = line -> Terminal.println(err, "rotamq: " + line);
        WorkStatus status = new WorkStatus(log);
        try (JobHandler handler = handlerOptions.handler(command(), log)) {
            WorkSettings settings =
                    options.settings(
                            Objects.requireNonNullElse(first, ""),
                            handlerOptions.batch(handler),
                            handler instanceof OutputHandler);
            Duration interval = OptionValues.time("--status-interval", statusInterval);
            try (var _ =
                            metrics == null
                                    ? null
                                    : new MetricsServer(metrics, status::metrics, status::problem);
                    Runner runner = new Runner(settings, handler, status)) {
                onStop.accept(settings.drainTimeout(), runner::stop);
                return runner.run(interval);
            }
        } catch (IllegalArgumentException e) {
            log.accept(String.valueOf(e.getMessage()));
            return Runner.MISCONFIGURED;
        }
    }

    private List<String> command() {
        if (options.namesGroup()) {
            OptionValues.require(
                    first == null || isFirstAfterDelimiter(),
                    "give either --group or FILTER, and -- before a command");
            return Stream.concat(Stream.ofNullable(first), command.stream()).toList();
        }
        OptionValues.require(
                first != null && (first.startsWith("$share/") || !isFirstAfterDelimiter()),
                "the filter is missing; give it before --, as in: rotamq work '$share/NAME/TOPICS'"
                        + " -- COMMAND, or name a group with --group NAME");
        return List.copyOf(command);
    }

    /** Without a filter before {@code --}, picocli takes the program for it. */
    private boolean isFirstAfterDelimiter() {
        List<String> arguments = spec.commandLine().getParseResult().originalArgs();
        int delimiter = arguments.indexOf("--");
        return delimiter >= 0 && arguments.size() - delimiter - 1 > command.size();
    }
}
