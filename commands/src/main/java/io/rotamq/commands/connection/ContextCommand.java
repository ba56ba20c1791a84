package io.rotamq.commands.connection;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import io.rotamq.formats.text.Tokens;
import io.rotamq.tools.client.ConnectionOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code rotamq context}. */
@Command(
        name = "context",
        description = {
            "Saves how to reach a broker, so that other commands need no address, CA or login.",
            "",
            "  rotamq context add prod --admin https://n1:8080,https://n2:8080 \\",
            "      --broker n1:8883,n2:8883 --ca-file ca.pem --token-file -",
            ""
        })
public final class ContextCommand implements Callable<Integer> {
    private static final String ASK = "-";

    private final CommandContext context;
    private final Contexts contexts;

    @Spec private CommandSpec spec = CommandSpec.create();

    private interface Action {
        void run() throws IOException;
    }

    private ContextCommand(CommandContext context) {
        this.context = context;
        this.contexts = new Contexts(context.environment());
    }

    public static CommandLine commandLine(CommandContext context) {
        ContextCommand command = new ContextCommand(context);
        CommandLine line = new CommandLine(command).addSubcommand(command.new Add());
        return line.addSubcommand(command.new Use())
                .addSubcommand(command.new ListAll())
                .addSubcommand(command.new Remove());
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(context.err());
        return ExitStatus.USAGE;
    }

    private int run(Action action) {
        try {
            action.run();
            return ExitStatus.OK;
        } catch (IOException | IllegalArgumentException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
    }

    @Command(
            name = "add",
            sortOptions = false,
            description = {
                "Saves a connection, or replaces the one of that name.",
                "With - as the file of the token or the password, it asks for the secret and"
                        + " keeps it, readable only by you."
            })
    private final class Add implements Callable<Integer> {
        @Spec private CommandSpec add = CommandSpec.create();

        @Parameters(paramLabel = "NAME", description = "Its name.")
        private String name = "";

        @Option(
                names = "--admin",
                split = ",",
                paramLabel = "URL",
                description = "The admin ports, which are tried in turn.")
        private List<String> admin = new ArrayList<>();

        @Option(
                names = {"-b", "--broker"},
                split = ",",
                paramLabel = "HOST:PORT",
                description = "The MQTT listeners for rotamq work, which are tried in turn.")
        private List<String> brokers = new ArrayList<>();

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "A file that holds the admin token.")
        @SuppressWarnings("UnusedVariable") // read through the command's options
        private @Nullable Path tokenFile;

        @Mixin private ConnectionOptions connection = new ConnectionOptions();

        @Override
        public Integer call() {
            return run(this::save);
        }

        private void save() throws IOException {
            Contexts.requireName(name);
            if (admin.isEmpty() && brokers.isEmpty()) {
                throw new IOException("a context needs --admin, --broker or both");
            }
            Map<String, String> options = new LinkedHashMap<>();
            Map<String, String> secrets = new LinkedHashMap<>();
            for (OptionSpec flag : add.commandLine().getParseResult().matchedOptions()) {
                collect(flag, options, secrets);
            }
            brokers.replaceAll(String::strip);
            brokers.forEach(each -> connection.endpoint(each, false));
            options.put(SavedContext.ADMIN, adminUrls(options.containsKey("ca-file")));
            options.put(SavedContext.BROKER, String.join(",", brokers));
            options.values().removeIf(String::isEmpty);
            contexts.save(new SavedContext(name, options), secrets);
            if (contexts.current().isEmpty()) {
                contexts.use(name);
            }
            context.out()
                    .println(
                            contexts.current().equals(name)
                                    ? "Saved %s. Commands now use it.".formatted(name)
                                    : "Saved %1$s. To make commands use it: rotamq context use %1$s"
                                            .formatted(name));
        }

        private String adminUrls(boolean secure) {
            return admin.stream()
                    .map(each -> AdminAddress.parse("--admin", each, secure))
                    .map(URI::toString)
                    .collect(Collectors.joining(","));
        }

        private void collect(
                OptionSpec flag, Map<String, String> options, Map<String, String> secrets)
                throws IOException {
            String option = flag.longestName().substring(2);
            Object value = flag.getValue();
            if (option.equals("password")) {
                secrets.put(option, value.toString());
            } else if (option.matches("(token|password)-file") && value.toString().equals(ASK)) {
                String secret = option.replace("-file", "");
                secrets.put(secret, ask(secret));
                flag.setValue(null);
            } else if (value instanceof Path file) {
                if (!Files.isReadable(file) || Files.isDirectory(file)) {
                    throw new IOException(
                            "--%s: %s is not a readable file".formatted(option, file));
                }
                options.put(option, file.toAbsolutePath().normalize().toString());
            } else {
                options.put(option, value.toString());
            }
        }

        private String ask(String secret) throws IOException {
            boolean token = secret.equals("token");
            String typed = context.password().read(token ? "Admin token: " : "MQTT password: ");
            if (typed == null || Tokens.strip(typed).isEmpty()) {
                throw new IOException("no " + secret + " was given");
            }
            return typed;
        }
    }

    @Command(name = "use", description = "Makes commands use a context, or none.")
    private final class Use implements Callable<Integer> {
        @Parameters(arity = "0..1", paramLabel = "CONTEXT", description = "Its name.")
        private String name = "";

        @Option(names = "--none", description = "Use the broker on this machine again.")
        private boolean none;

        @Override
        public Integer call() {
            return run(() -> {
                if (none != name.isEmpty()) {
                    throw new IOException("give either the name of a context or --none");
                }
                contexts.use(name);
                context.out().println("Commands now use " + (none ? "no context" : name) + ".");
            });
        }
    }

    @Command(name = "list", description = "Lists the contexts, and marks the current one.")
    private final class ListAll implements Callable<Integer> {
        @Override
        public Integer call() {
            return run(() -> {
                Table table = new Table("CURRENT", "NAME", "ADMIN", "BROKER", "USER");
                for (String name : contexts.names()) {
                    Map<String, String> options = contexts.read(name).options();
                    table.add(
                            name.equals(contexts.current()) ? "*" : "",
                            name,
                            options.getOrDefault(SavedContext.ADMIN, "-"),
                            options.getOrDefault(SavedContext.BROKER, "-"),
                            options.getOrDefault("username", "-"));
                }
                table.print(context.out());
            });
        }
    }

    @Command(name = "remove", description = "Removes a context, with the secrets that it keeps.")
    private final class Remove implements Callable<Integer> {
        @Parameters(paramLabel = "CONTEXT", description = "Its name.")
        private String name = "";

        @Override
        public Integer call() {
            return run(() -> {
                contexts.remove(name);
                context.out().println("Removed " + name + ".");
            });
        }
    }
}
