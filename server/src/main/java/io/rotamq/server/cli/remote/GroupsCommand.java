package io.rotamq.server.cli.remote;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.GroupTables;
import io.rotamq.server.cli.terminal.Table;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code rotamq groups}, for plain and durable groups alike. */
@Command(
        name = "groups",
        description = "Shows and changes the plain and durable groups of a running broker.")
final class GroupsCommand implements Callable<Integer> {
    static final String RULES = "/sharing/rules";
    static final String GROUP = "/api/v1/group";

    @Spec private CommandSpec spec = CommandSpec.create();

    private GroupsCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new GroupsCommand())
                .addSubcommand(
                        OptionFlags.add(
                                new PoolCommands.Create(context),
                                GroupOption.ALL,
                                GroupOptions.POOL))
                .addSubcommand(new Listing(context))
                .addSubcommand(new Show(context))
                .addSubcommand(OptionFlags.add(new SetGroupCommand(context), GroupOption.ALL, null))
                .addSubcommand(new GroupActions.Pause(context))
                .addSubcommand(new GroupActions.Resume(context))
                .addSubcommand(new GroupActions.Seek(context))
                .addSubcommand(new DeadLettersCommand(context))
                .addSubcommand(new GroupActions.MakeDurable(context))
                .addSubcommand(new GroupActions.Purge(context))
                .addSubcommand(new PoolCommands.Delete(context))
                .addSubcommand(new Rules(context))
                .addSubcommand(new SetGroupCommand.Reset(context));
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

        boolean printsJson() {
            return json;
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

    /** Reads the figures of all nodes, or of the one that is asked. */
    abstract static class Reading extends JsonApiCommand {
        @Mixin ListOptions list = new ListOptions();

        @Option(
                names = "--all-nodes",
                description =
                        "With --json, add up the figures of all nodes, as tables do; implied by the"
                                + " options that search, sort or limit.")
        private boolean allNodes;

        Reading(CommandContext context) {
            super(context);
        }

        abstract JsonNode ofAllNodes(AdminClient broker) throws AdminClient.Failed;

        /** The query for one node's figures; null if that route cannot answer. */
        abstract @Nullable Map<String, String> localQuery() throws AdminClient.Failed;

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> local = allNodes || list.isSet() ? null : localQuery();
            if (local != null && printsJson()) {
                print(broker.get("/groups", local));
                return;
            }
            try {
                print(ofAllNodes(broker));
            } catch (AdminClient.Failed e) {
                // A broker without tokens serves only this route to other machines.
                if (local == null || !e.isForbidden()) {
                    throw e;
                }
                print(broker.get("/groups", local));
            }
        }
    }

    @Command(name = "list", description = "Lists all groups, and what needs attention.")
    static final class Listing extends Reading {
        @Option(names = "--sort", paramLabel = "ORDER", description = "name or backlog.")
        private String sort = "";

        @Option(names = "--problems", description = "Only the groups that need attention.")
        private boolean problems;

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        JsonNode ofAllNodes(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> query =
                    problems ? Map.of("sort", sort, "problems", "true") : Map.of("sort", sort);
            return list.fetch(broker, "/api/v1/groups", query, "items");
        }

        @Override
        @Nullable Map<String, String> localQuery() {
            return sort.isEmpty() && !problems ? Map.of() : null;
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.list(answer, context.out());
        }
    }

    @Command(
            name = "show",
            description =
                    "Shows one group: options, members, running jobs, advice on scale and"
                            + " warnings.")
    static final class Show extends Reading {
        @Mixin private GroupArguments group = new GroupArguments();

        Show(CommandContext context) {
            super(context);
        }

        @Override
        JsonNode ofAllNodes(AdminClient broker) throws AdminClient.Failed {
            return list.fetch(broker, GROUP, group.query(), "members");
        }

        @Override
        @Nullable Map<String, String> localQuery() throws AdminClient.Failed {
            return group.query().containsKey("filter") ? group.query() : null;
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
                "A plain group takes each option from the newest runtime rule that sets it, else"
                        + " from the first matching rule of the file."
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
}
