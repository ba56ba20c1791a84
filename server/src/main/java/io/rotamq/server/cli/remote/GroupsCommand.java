package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.Table;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Looks at the share groups of a running broker and changes their rules. */
@Command(
        name = "groups",
        description = "Shows the share groups of a running broker, and changes their rules.")
final class GroupsCommand implements Callable<Integer> {
    static final String RULES = "/sharing/rules";

    @Spec private CommandSpec spec = CommandSpec.create();

    private GroupsCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new GroupsCommand())
                .addSubcommand(new Listing(context))
                .addSubcommand(new Show(context))
                .addSubcommand(new Purge(context))
                .addSubcommand(new Rules(context))
                .addSubcommand(new SetRuleCommand(context))
                .addSubcommand(new ResetRuleCommand(context));
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    /** A subcommand that calls the admin API of a running broker. */
    abstract static class ApiCommand implements Callable<Integer> {
        final CommandContext context;

        @Mixin private AdminOptions admin = new AdminOptions();

        ApiCommand(CommandContext context) {
            this.context = context;
        }

        /** Sends the requests and prints the result. */
        abstract void execute(AdminClient broker) throws AdminClient.Failed;

        @Override
        public Integer call() {
            try (AdminClient broker = admin.client(context.environment())) {
                execute(broker);
                broker.warnings().forEach(context::warn);
                return ExitStatus.OK;
            } catch (AdminOptions.BadAddress e) {
                context.printError(e);
                return ExitStatus.USAGE;
            } catch (AdminClient.Failed e) {
                context.printError(e);
                return e.status();
            }
        }
    }

    /** One whose result is a table or, with {@code --json}, JSON. */
    abstract static class JsonApiCommand extends ApiCommand {
        @Option(names = "--json", description = "Print JSON, for programs.")
        private boolean json;

        JsonApiCommand(CommandContext context) {
            super(context);
        }

        void print(JsonNode answer) {
            if (json) {
                // JSON escapes only the ASCII controls; the escapes added here are JSON too.
                answer.toPrettyString()
                        .lines()
                        .map(Table::escapeControls)
                        .forEach(context.out()::println);
            } else {
                table(answer);
            }
        }

        abstract void table(JsonNode answer);

        void printLine(String line) {
            context.out().println(Table.escapeControls(line));
        }
    }

    @Command(name = "list", description = "Lists all groups.")
    static final class Listing extends JsonApiCommand {
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--all-nodes",
                description =
                        "Add up the figures of all nodes; implied by the options that search, sort"
                                + " or limit.")
        private boolean allNodes;

        @Option(names = "--sort", paramLabel = "ORDER", description = "name or backlog.")
        private String sort = "";

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(
                    allNodes || list.isSet() || !sort.isEmpty()
                            ? list.fetch(broker, "/api/v1/groups", Map.of("sort", sort), "items")
                            : broker.get("/groups", Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.list(answer, context.out());
        }
    }

    @Command(name = "show", description = "Shows one group and its members.")
    static final class Show extends JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--all-nodes",
                description =
                        "Add up the figures of all nodes; implied by the options that search, sort"
                                + " or limit.")
        private boolean allNodes;

        Show(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(
                    allNodes || list.isSet()
                            ? list.fetch(broker, "/api/v1/group", group.query(), "members")
                            : broker.get("/groups", group.query()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.group(answer, context.out());
        }
    }

    @Command(
            name = "rules",
            description = {
                "Lists the rules in the order in which they are matched, and the default.",
                "The first rule that matches a group gives its options."
            })
    static final class Rules extends JsonApiCommand {
        Rules(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get(RULES, Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.rules(answer, context.out());
        }
    }

    @Command(name = "purge", description = "Drops a group's backlog, on all nodes.")
    static final class Purge extends JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        Purge(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/group/backlog", group.query()));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Messages purged: " + answer.path("purged").asLong(0));
        }
    }
}
