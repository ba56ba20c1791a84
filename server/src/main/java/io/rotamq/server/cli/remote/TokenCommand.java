package io.rotamq.server.cli.remote;

import io.rotamq.server.api.Role;
import io.rotamq.server.api.access.TokensFile;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.JsonTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq token}. */
@Command(name = "token", description = "Creates, lists and revokes admin tokens.")
final class TokenCommand {
    private TokenCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new TokenCommand())
                .addSubcommand(new Create(context))
                .addSubcommand(new Listing(context))
                .addSubcommand(new Revoke(context))
                .addSubcommand(new WhoAmI(context));
    }

    /** Works on the tokens file; the broker need not run. */
    abstract static class OnFile implements Callable<Integer> {
        final CommandContext context;

        @Option(
                names = {"-f", "--file"},
                required = true,
                paramLabel = "FILE",
                description = "The file that admin.tokens-file names.")
        private Path tokensFile = Path.of("");

        OnFile(CommandContext context) {
            this.context = context;
        }

        abstract void run(Path file) throws IOException;

        @Override
        public Integer call() {
            try {
                run(tokensFile);
                return ExitStatus.OK;
            } catch (IOException e) {
                context.printError(e);
                return ExitStatus.USAGE;
            }
        }
    }

    @Command(name = "create", description = "Adds a token and prints it. Only its hash is stored.")
    static final class Create extends OnFile {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The token's name, which the audit log shows.")
        private String name = "";

        @Option(names = "--role", paramLabel = "ROLE", description = "viewer (default) or admin.")
        private Role role = Role.VIEWER;

        Create(CommandContext context) {
            super(context);
        }

        @Override
        void run(Path file) throws IOException {
            boolean first = !Files.exists(file);
            context.out().println(TokensFile.create(file, name, role));
            if (first) {
                context.printError(
                        "created " + file + "; set admin.tokens-file to it and reload the broker");
            }
        }
    }

    @Command(name = "list", description = "Lists names and roles.")
    static final class Listing extends OnFile {
        @Option(names = "--json", description = "Print JSON, for programs.")
        private boolean json;

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        void run(Path file) throws IOException {
            ObjectNode answer = JsonMapper.shared().createObjectNode();
            ArrayNode items = answer.putArray("items");
            TokensFile.read(file)
                    .values()
                    .forEach(
                            token ->
                                    items.addObject()
                                            .put("name", token.name())
                                            .put("role", token.role().label()));
            if (json) {
                context.out().println(answer.toPrettyString());
            } else {
                JsonTables.rows(items, context.out(), "name", "role");
            }
        }
    }

    @Command(
            name = "revoke",
            description = "Removes a token. A running broker refuses it from the next request on.")
    static final class Revoke extends OnFile {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The token's name, which the audit log shows.")
        private String name = "";

        Revoke(CommandContext context) {
            super(context);
        }

        @Override
        void run(Path file) throws IOException {
            if (!TokensFile.revoke(file, name)) {
                throw new IOException(file + ": no token is named " + name);
            }
            context.out().println("Revoked " + name);
        }
    }

    @Command(name = "whoami", description = "Asks a broker for the name and role of your token.")
    static final class WhoAmI extends GroupsCommand.JsonApiCommand {
        WhoAmI(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get("/api/v1/whoami", Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.fields(answer, context.out(), "name", "role", "tokens", "node", "version");
        }
    }
}
