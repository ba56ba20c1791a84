package io.rotamq.server.cli;

import io.rotamq.commands.access.AclCommand;
import io.rotamq.commands.access.CertCommand;
import io.rotamq.commands.access.UsersCommand;
import io.rotamq.commands.bridge.BridgesCommand;
import io.rotamq.commands.client.ClientsCommand;
import io.rotamq.commands.completion.CompletionCommand;
import io.rotamq.commands.connection.ContextCommand;
import io.rotamq.commands.connection.RunnerContext;
import io.rotamq.commands.connection.RunnerFile;
import io.rotamq.commands.delayed.DelayedCommand;
import io.rotamq.commands.group.GroupsCommand;
import io.rotamq.commands.inspect.ExplainCommand;
import io.rotamq.commands.inspect.OpenApiCommand;
import io.rotamq.commands.inspect.TraceCommand;
import io.rotamq.commands.message.PublishCommand;
import io.rotamq.commands.message.RetainedCommand;
import io.rotamq.commands.message.SubscribeCommand;
import io.rotamq.commands.status.ClusterCommand;
import io.rotamq.commands.status.StatusCommand;
import io.rotamq.commands.stream.StreamsCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.PasswordPrompt;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Suggestions;
import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.runner.WorkCommand;
import io.rotamq.runner.gate.GateCommand;
import io.rotamq.server.Broker;
import io.rotamq.server.apply.ApplyCommand;
import io.rotamq.server.apply.ExportCommand;
import io.rotamq.server.cluster.folder.InitCommand;
import io.rotamq.tools.bench.BenchCommand;
import io.rotamq.tools.qualify.QualifyCommand;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code rotamq}: runs a subcommand and exits with its status. */
@Command(
        name = "rotamq",
        customSynopsis = "rotamq [-hV] COMMAND",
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
        // Picocli would search every jar for Groovy.
        System.setProperty("picocli.disable.closures", "true");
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
        String name = arguments.length == 0 ? "" : arguments[0];
        String second = arguments.length < 2 ? "" : arguments[1];
        CommandLine commandLine =
                name.equals("help")
                        ? withCommands(context, "", name, second)
                        : withCommands(context, second, name);
        commandLine.setExecutionStrategy(parsed -> execute(parsed, context));
        commandLine.getCommandSpec().version(Version.line());
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        // The arguments of a job's command, such as curl's @file, are not ours to expand.
        commandLine.setExpandAtFiles(!name.equals("work"));
        commandLine.setOut(context.out());
        commandLine.setErr(context.err());
        commandLine.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
        commandLine.setParameterExceptionHandler((error, args) -> {
            String command = error.getCommandLine().getCommandSpec().qualifiedName();
            context.printError(
                    error.getMessage() + suggestion(error) + " (see " + command + " --help)");
            return ExitStatus.USAGE;
        });
        return commandLine.execute(arguments);
    }

    /** Commands are built by reflection, which is slow, so it has only the named ones. */
    CommandLine withCommands(CommandContext context, String subcommand, String... names) {
        CommandLine commandLine = new CommandLine(new Main(starter, stopSignal));
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(commandLine.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> Overview.TEXT);
        commandLine.setHelpSectionMap(sections);
        Map<String, Supplier<Object>> commands = commands(context, subcommand);
        commands.keySet().retainAll(List.of(names));
        commands.values().forEach(command -> commandLine.addSubcommand(command.get()));
        return commandLine;
    }

    private static int execute(ParseResult parsed, CommandContext context) {
        ParseResult command = parsed.subcommand();
        if (command != null
                && command.commandSpec().userObject() instanceof WorkCommand
                && !command.isUsageHelpRequested()) {
            return work(parsed, context);
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    /** An option comes from the arguments, or else the file, or else the context. */
    private static int work(ParseResult parsed, CommandContext context) {
        ParseResult whole = parsed;
        try {
            if (RunnerFile.isGiven(parsed.subcommand())) {
                String[] arguments = RunnerFile.expand(parsed.subcommand());
                whole = parsed.commandSpec().commandLine().parseArgs(arguments);
            }
            RunnerContext.apply(whole.subcommand(), context.environment());
        } catch (IOException | ConfigurationException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
        return new CommandLine.RunLast().execute(whole);
    }

    /** The names of all commands. */
    Set<String> names(CommandContext context) {
        return commands(context, "").keySet();
    }

    private Map<String, Supplier<Object>> commands(CommandContext context, String subcommand) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("start", () -> new StartCommand(starter, stopSignal, context));
        commands.put("config", () -> ConfigCommand.commandLine(context));
        commands.put("users", () -> UsersCommand.commandLine(context));
        commands.put("acl", () -> AclCommand.commandLine(context));
        commands.put("cert", () -> CertCommand.commandLine(context));
        commands.put("passwd", () -> new PasswdCommand(context));
        commands.put("token", () -> TokenCommand.commandLine(context));
        commands.put("groups", () -> GroupsCommand.commandLine(context, subcommand));
        commands.put("apply", () -> new ApplyCommand(context));
        commands.put("export", () -> new ExportCommand(context));
        commands.put("clients", () -> ClientsCommand.commandLine(context));
        commands.put("retained", () -> RetainedCommand.commandLine(context));
        commands.put("publish", () -> new PublishCommand(context));
        commands.put("streams", () -> StreamsCommand.commandLine(context, subcommand));
        commands.put(
                "cluster",
                () ->
                        ClusterCommand.commandLine(
                                context, new InitCommand(context), new RecoverCommand(context)));
        commands.put("explain", () -> new ExplainCommand(context));
        commands.put("trace", () -> new TraceCommand(context));
        commands.put("backup", () -> new BackupCommand(context));
        commands.put("status", () -> new StatusCommand(context));
        commands.put("bridges", () -> BridgesCommand.commandLine(context));
        commands.put("openapi", () -> new OpenApiCommand(context));
        commands.put("subscribe", () -> new SubscribeCommand(context));
        commands.put("doctor", () -> new DoctorCommand(context));
        commands.put("delayed", () -> DelayedCommand.commandLine(context));
        commands.put("restore", () -> new RestoreCommand(context));
        commands.put("store", () -> StoreCommand.commandLine(context));
        commands.put(
                "work",
                () ->
                        RunnerFile.withFlag(
                                RunnerContext.withFlag(new WorkCommand(stopSignal::onStop))));
        commands.put("context", () -> ContextCommand.commandLine(context));
        commands.put("gate", GateCommand::new);
        commands.put("qualify", QualifyCommand::new);
        commands.put("import", () -> new ImportCommand(context));
        commands.put(
                "completion",
                () ->
                        new CompletionCommand(
                                context,
                                Overview.names(),
                                name -> withCommands(context, "", name)));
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
        String typed = unmatched.getUnmatched().getFirst();
        CommandLine command = error.getCommandLine();
        if (unmatched.isUnknownOption()) {
            return similarOption(typed, command);
        }
        return command.getParent() == null
                ? similar(typed, Overview.names())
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
        return similar(typed, known);
    }

    private static String similar(String typed, List<String> known) {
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
