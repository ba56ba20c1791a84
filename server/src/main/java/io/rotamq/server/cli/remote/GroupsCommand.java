package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.Surroundings;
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

    static CommandLine commandLine(Surroundings surroundings) {
        return new CommandLine(new GroupsCommand())
                .addSubcommand(new Listing(surroundings))
                .addSubcommand(new Show(surroundings))
                .addSubcommand(new Purge(surroundings))
                .addSubcommand(new Rules(surroundings))
                .addSubcommand(new SetRuleCommand(surroundings))
                .addSubcommand(new ResetRuleCommand(surroundings));
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    /** A subcommand that asks the broker something. */
    abstract static class Asking implements Callable<Integer> {
        final Surroundings surroundings;

        @Mixin private AdminOptions admin = new AdminOptions();

        Asking(Surroundings surroundings) {
            this.surroundings = surroundings;
        }

        /** Asks and prints the answer. */
        abstract void ask(AdminClient broker) throws AdminClient.Failed;

        @Override
        public Integer call() {
            try (AdminClient broker = admin.client(surroundings.environment())) {
                ask(broker);
                broker.warnings().forEach(surroundings::warn);
                return ExitStatus.OK;
            } catch (AdminOptions.BadAddress e) {
                surroundings.complain(e);
                return ExitStatus.USAGE;
            } catch (AdminClient.Failed e) {
                surroundings.complain(e);
                return e.status();
            }
        }
    }

    /** Asks for something that can be shown as JSON too. */
    abstract static class Showing extends Asking {
        @Option(names = "--json", description = "Print JSON, for programs.")
        private boolean json;

        Showing(Surroundings surroundings) {
            super(surroundings);
        }

        void print(JsonNode answer) {
            if (json) {
                // JSON escapes only the ASCII controls; the escapes added here are JSON too.
                answer.toPrettyString()
                        .lines()
                        .map(Table::harmless)
                        .forEach(surroundings.out()::println);
            } else {
                table(answer);
            }
        }

        abstract void table(JsonNode answer);

        void printLine(String line) {
            surroundings.out().println(Table.harmless(line));
        }
    }

    @Command(name = "list", description = "Lists all groups.")
    static final class Listing extends Showing {
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--all-nodes",
                description =
                        "Add up the figures of all nodes; implied by the options that search, sort"
                                + " or limit.")
        private boolean allNodes;

        @Option(names = "--sort", paramLabel = "ORDER", description = "name or backlog.")
        private String sort = "";

        Listing(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        void ask(AdminClient broker) throws AdminClient.Failed {
            print(
                    allNodes || list.isSet() || !sort.isEmpty()
                            ? list.fetch(broker, "/api/v1/groups", Map.of("sort", sort), "items")
                            : broker.get("/groups", Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.list(answer, surroundings.out());
        }
    }

    @Command(name = "show", description = "Shows one group and its members.")
    static final class Show extends Showing {
        @Mixin private GroupArguments group = new GroupArguments();
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--all-nodes",
                description =
                        "Add up the figures of all nodes; implied by the options that search, sort"
                                + " or limit.")
        private boolean allNodes;

        Show(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        void ask(AdminClient broker) throws AdminClient.Failed {
            print(
                    allNodes || list.isSet()
                            ? list.fetch(broker, "/api/v1/group", group.query(), "members")
                            : broker.get("/groups", group.query()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.group(answer, surroundings.out());
        }
    }

    @Command(
            name = "rules",
            description = {
                "Lists the rules in the order in which they are matched, and the default.",
                "The first rule that matches a group gives its options."
            })
    static final class Rules extends Showing {
        Rules(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        void ask(AdminClient broker) throws AdminClient.Failed {
            print(broker.get(RULES, Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.rules(answer, surroundings.out());
        }
    }

    @Command(name = "purge", description = "Drops a group's backlog, on all nodes.")
    static final class Purge extends Showing {
        @Mixin private GroupArguments group = new GroupArguments();

        Purge(Surroundings surroundings) {
            super(surroundings);
        }

        @Override
        void ask(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/group/backlog", group.query()));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Messages purged: " + answer.path("purged").asLong(0));
        }
    }
}
