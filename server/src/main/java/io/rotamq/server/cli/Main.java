package io.rotamq.server.cli;

import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.access.AclCommand;
import io.rotamq.server.cli.access.CertCommand;
import io.rotamq.server.cli.access.UsersCommand;
import io.rotamq.server.cli.bridge.BridgesCommand;
import io.rotamq.server.cli.delayed.DelayedCommand;
import io.rotamq.server.cli.inspect.DoctorCommand;
import io.rotamq.server.cli.inspect.OpenApiCommand;
import io.rotamq.server.cli.inspect.SubscribeCommand;
import io.rotamq.server.cli.remote.RemoteCommands;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.PasswordPrompt;
import io.rotamq.server.config.parser.Suggestions;
import io.rotamq.tools.bench.BenchCommand;
import io.rotamq.tools.gate.GateCommand;
import io.rotamq.tools.qualify.QualifyCommand;
import io.rotamq.tools.work.WorkCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code rotamq}: runs a subcommand and exits with its status. */
@Command(
        name = "rotamq",
        description = "An MQTT broker that shares one stream of messages over many workers.",
        footer = {
            "",
            "Exit status: 0 success, 1 failure while running, 2 wrong usage or configuration."
        })
public final class Main implements Callable<Integer> {
    private final BrokerStarter starter;
    private final StopSignal stopSignal;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    @SuppressWarnings("UnusedVariable") // picocli acts on it
    private boolean version;

    @Spec private CommandSpec spec = CommandSpec.create();

    /** The program. */
    public static void main(String... arguments) {
        new Main(Broker::start).runAndExit(arguments);
    }

    /** The command line of this process. */
    public Main(BrokerStarter starter) {
        this(starter, new StopSignal.ProcessSignals());
    }

    Main(BrokerStarter starter, StopSignal stopSignal) {
        this.starter = starter;
        this.stopSignal = stopSignal;
    }

    /** Runs the command and ends the process with its exit status. */
    public void runAndExit(String... arguments) {
        TlsRuntime.configure();
        PrintWriter out = utf8(System.out);
        PrintWriter err = utf8(System.err);
        CommandContext context =
                new CommandContext(System.getenv(), out, err, PasswordPrompt.fromConsole());
        Optional<String> undecodable = ArgumentEncoding.problem(arguments);
        undecodable.ifPresent(context::printError);
        int status = undecodable.isPresent() ? ExitStatus.USAGE : run(context, arguments);
        out.flush();
        err.flush();
        stopSignal.exit(status);
    }

    int run(CommandContext context, String... arguments) {
        CommandLine commandLine = new CommandLine(this);
        Map<String, Supplier<Object>> commands = commands(context);
        // Commands are built by reflection, which is slow: build only the named one, unless it
        // describes the others.
        String name = arguments.length == 0 ? "help" : arguments[0];
        if (commands.containsKey(name) && !name.equals("help") && !name.equals("completion")) {
            commands.keySet().retainAll(List.of(name));
        }
        commands.values().forEach(command -> commandLine.addSubcommand(command.get()));
        commandLine.getCommandSpec().version(Version.line());
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        // The arguments of a job's command, such as curl's @file, are not ours to expand.
        commandLine.setExpandAtFiles(!name.equals("work"));
        commandLine.setOut(context.out());
        commandLine.setErr(context.err());
        commandLine.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
        commandLine.setParameterExceptionHandler(
                (error, args) -> {
                    String command = error.getCommandLine().getCommandSpec().qualifiedName();
                    context.printError(
                            error.getMessage()
                                    + suggestion(error)
                                    + " (see "
                                    + command
                                    + " --help)");
                    return ExitStatus.USAGE;
                });
        return commandLine.execute(arguments);
    }

    private Map<String, Supplier<Object>> commands(CommandContext context) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("start", () -> new StartCommand(starter, stopSignal, context));
        commands.put("config", () -> ConfigCommand.commandLine(context));
        commands.put("users", () -> UsersCommand.commandLine(context));
        commands.put("acl", () -> AclCommand.commandLine(context));
        commands.put("cert", () -> CertCommand.commandLine(context));
        commands.put("passwd", () -> new PasswdCommand(context));
        commands.putAll(RemoteCommands.byName(context));
        commands.computeIfPresent(
                "cluster",
                (_, remote) ->
                        () ->
                                ((CommandLine) remote.get())
                                        .addSubcommand(new RecoverCommand(context)));
        commands.put("bridges", () -> BridgesCommand.commandLine(context));
        commands.put("openapi", () -> new OpenApiCommand(context));
        commands.put("subscribe", () -> new SubscribeCommand(context));
        commands.put("doctor", () -> new DoctorCommand(context));
        commands.put("delayed", () -> DelayedCommand.commandLine(context));
        commands.put("restore", () -> new RestoreCommand(context));
        commands.put("store", () -> StoreCommand.commandLine(context));
        commands.put("work", () -> new WorkCommand(stopSignal::onStop));
        commands.put("gate", GateCommand::new);
        commands.put("qualify", QualifyCommand::new);
        commands.put("import", () -> new ImportCommand(context));
        commands.put("completion", Completion::new);
        commands.put("bench", BenchCommand::new);
        commands.put("version", ShowVersion::new);
        commands.put("help", Help::new);
        return commands;
    }

    /** Without a subcommand there is nothing to do. */
    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    private static String suggestion(ParameterException error) {
        if (!(error instanceof UnmatchedArgumentException unmatched)) {
            return "";
        }
        return unmatched.isUnknownOption()
                ? similarOption(unmatched.getUnmatched().getFirst(), error.getCommandLine())
                : didYouMean(unmatched.getSuggestions().stream());
    }

    /** Picocli's own suggestion compares only the first two letters. */
    private static String similarOption(String argument, CommandLine command) {
        String typed = argument.split("=", 2)[0];
        List<String> known =
                command.getCommandSpec().options().stream()
                        .filter(option -> !option.hidden())
                        .flatMap(option -> Stream.of(option.names()))
                        .filter(name -> name.startsWith("--"))
                        .toList();
        String similar = Suggestions.suggestion(typed, known);
        return similar.isEmpty()
                ? didYouMean(known.stream().filter(name -> name.startsWith(typed)))
                : similar;
    }

    private static String didYouMean(Stream<String> names) {
        return names.findFirst().map(name -> "; did you mean " + name + "?").orElse("");
    }

    @Command(name = "version", description = "Shows the version.")
    private static final class ShowVersion implements Runnable {
        @Spec private CommandSpec spec = CommandSpec.create();

        @Override
        public void run() {
            spec.commandLine().getOut().println(Version.line());
        }
    }

    @Command(
            name = "completion",
            description = {
                "Prints a completion script for bash and zsh.",
                "Load it with: source <(rotamq completion)"
            })
    private static final class Completion implements Runnable {
        private enum Shell {
            BASH,
            ZSH
        }

        @Spec private CommandSpec spec = CommandSpec.create();

        @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh.")
        @SuppressWarnings("UnusedVariable") // one script serves both; other shells are refused
        private Shell shell = Shell.BASH;

        @Override
        public void run() {
            spec.commandLine()
                    .getOut()
                    .println(AutoComplete.bash("rotamq", spec.root().commandLine()));
        }
    }

    /** Unlike picocli's own, it follows nested commands: {@code help groups set}. */
    @Command(name = "help", description = "Shows the help of a command.")
    private static final class Help implements Runnable {
        @Spec private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "COMMAND", description = "A command and its subcommand.")
        private List<String> names = new ArrayList<>();

        @Override
        public void run() {
            CommandLine command = spec.root().commandLine();
            for (String name : names) {
                CommandLine child = command.getSubcommands().get(name);
                if (child == null) {
                    throw new ParameterException(command, "Unknown command: '" + name + "'");
                }
                command = child;
            }
            command.usage(command.getOut());
        }
    }

    private static PrintWriter utf8(java.io.PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }
}
