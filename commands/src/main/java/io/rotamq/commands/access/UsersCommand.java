package io.rotamq.commands.access;

import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages the runtime users. */
@Command(
        name = "users",
        addMethodSubcommands = false,
        description = "Adds, lists and removes users, for all nodes.")
public final class UsersCommand extends RemoteCommand.WithUsage {
    private static final String PATH = "/api/v1/users";
    private static final String PASSWORD =
            "Without --generate, the password is asked for on a terminal, and else read from the"
                    + " first line of standard input.";

    private UsersCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        return new UsersCommand(context).withSubcommands("add", "passwd", "remove", "list");
    }

    /** The users that a command is about. */
    static final class Names {
        @Parameters(arity = "0..*", paramLabel = "NAME", description = "The user names.")
        private List<String> given = List.of();

        @Option(
                names = "--from",
                paramLabel = "FILE",
                description =
                        "Read the names from this file, one per line; - is standard input. Of"
                                + " several names, those that do not fit are skipped.")
        private @Nullable Path file;

        boolean isList() {
            return file != null || given.size() > 1;
        }

        List<String> read(CommandContext context) throws IOException {
            if (given.isEmpty() == (file == null)) {
                throw new IOException("give either names or --from FILE");
            }
            return file == null
                    ? given.stream().distinct().toList()
                    : NameList.read(file, context::warn);
        }
    }

    /** Where passwords come from, and where generated ones go. */
    static final class Secrets {
        @Option(
                names = "--generate",
                description =
                        "Make a long random secret, which is cheap to check, and print it this"
                                + " once; for several names, as CSV.")
        private boolean generate;

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FILE",
                description = "Write the names and generated secrets to this new CSV file.")
        private @Nullable Path output;
    }

    @Command(
            name = "add",
            description = {"Adds users.", PASSWORD})
    int add(
            @Mixin JsonOptions api,
            @Mixin Names names,
            @Mixin Secrets secrets,
            @Option(
                            names = "--force",
                            description =
                                    "Add the first user although clients of the open broker are"
                                            + " then disconnected.")
                    boolean force) {
        return set(
                api,
                names,
                secrets,
                "Added",
                (broker, body) -> {
                    body.put("force", force);
                    return broker.post(PATH, body);
                });
    }

    @Command(
            name = "passwd",
            description = {"Sets the passwords of users, and disconnects their clients.", PASSWORD})
    int passwd(@Mixin JsonOptions api, @Mixin Names names, @Mixin Secrets secrets) {
        return set(
                api,
                names,
                secrets,
                "Set the password of",
                (broker, body) -> broker.patch(PATH, body));
    }

    @Command(
            name = "remove",
            description = "Removes users, and disconnects their clients. Their sessions stay.")
    int remove(@Mixin JsonOptions api, @Mixin Names names) {
        try {
            return change(
                    api,
                    new UserBatches(
                            context, names.read(context), names.isList(), Map.of(), "Removed"),
                    null,
                    (broker, body) -> broker.post(PATH + "/remove", body));
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
    }

    @Command(name = "list", description = "Lists the users, including those of the users file.")
    int list(@Mixin JsonOptions api, @Mixin ListOptions list) {
        return run(
                api,
                broker -> list.fetch(broker, PATH, Map.of(), "items"),
                page("name", "source", "generated", "changed-at", "changed-by")
                        .andThen(this::warnIfOpen));
    }

    private void warnIfOpen(JsonNode answer) {
        if (!answer.path("names-verified").asBoolean(true)) {
            context.warn("there are no users, so a client can claim any name");
        } else if (answer.path("anonymous-allowed").asBoolean(false)) {
            context.warn("anonymous clients get in too (security.allow-anonymous)");
        }
    }

    private int set(
            JsonOptions api, Names names, Secrets secrets, String done, UserBatches.Call call) {
        try {
            List<String> all = names.read(context);
            UserBatches batches =
                    new UserBatches(context, all, names.isList(), password(names, secrets), done);
            try (NewFile output = secrets.output == null ? null : NewFile.secret(secrets.output)) {
                return change(api, batches, output, call);
            }
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
    }

    private Map<String, Object> password(Names names, Secrets secrets) throws IOException {
        if (secrets.generate) {
            return Map.of("generate", true);
        }
        if (names.isList() || secrets.output != null) {
            throw new IOException(
                    "several names, --from and --output need --generate; a password is never an"
                            + " argument");
        }
        String password = context.password().read("Password of " + names.given.getFirst() + ": ");
        if (password == null || password.isEmpty()) {
            throw new IOException("no password given; --generate makes one");
        }
        return Map.of("password", password);
    }

    private int change(
            JsonOptions api, UserBatches batches, @Nullable NewFile output, UserBatches.Call call) {
        return run(
                api.admin,
                broker -> {
                    try {
                        batches.send(broker, call, output, api.json);
                    } finally {
                        if (api.json) { // also the secrets from before a failure
                            print(batches.answer(), true, _ -> {});
                        }
                    }
                });
    }
}
