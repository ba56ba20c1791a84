package io.rotamq.commands.remote;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.commands.terminal.Listing;
import io.rotamq.commands.terminal.Table;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/**
 * A command that calls the admin API of a running broker, or whose subcommands do. A subcommand
 * that prints one answer is a method.
 */
public abstract class RemoteCommand {
    protected final CommandContext context;

    protected RemoteCommand(CommandContext context) {
        this.context = context;
    }

    /** Prints its usage if no subcommand is given. */
    public abstract static class WithUsage extends RemoteCommand implements Callable<Integer> {
        @Spec private CommandSpec spec = CommandSpec.create();

        protected WithUsage(CommandContext context) {
            super(context);
        }

        @Override
        public Integer call() {
            spec.commandLine().usage(spec.commandLine().getErr());
            return ExitStatus.USAGE;
        }
    }

    /** The options of a method that prints one answer of the admin API. */
    public static final class JsonOptions {
        public static final String JSON = "Print JSON, for programs.";

        @Mixin public AdminOptions admin = new AdminOptions();

        @Option(names = "--json", description = JSON)
        public boolean json;

        @Spec(Spec.Target.MIXEE)
        private CommandSpec command = CommandSpec.create();

        /** The given flags among those that {@link OptionFlags} added to the command. */
        public Map<String, String> groupOptions() {
            return OptionFlags.given(command);
        }
    }

    /** Sends requests and prints their results. */
    public interface Calls {
        void execute(AdminClient broker) throws AdminClient.Failed;
    }

    /** Obtains the one answer that a command prints. */
    public interface Request {
        JsonNode send(AdminClient broker) throws AdminClient.Failed;
    }

    /**
     * Picocli would list methods by name, so they are added here, in the order of the help.
     *
     * @param subcommands commands, or names of this command's methods
     */
    protected CommandLine withSubcommands(Object... subcommands) {
        CommandLine command = new CommandLine(this);
        for (Object each : subcommands) {
            command.addSubcommand(each instanceof String name ? method(name) : each);
        }
        return command;
    }

    /**
     * Building a subcommand takes long, so this builds only the one that is asked for. If there is
     * none of that name, the help or the error needs them all.
     */
    protected CommandLine withNeeded(Map<String, Supplier<Object>> subcommands, String asked) {
        Supplier<Object> one = subcommands.get(asked);
        return withSubcommands(
                one == null
                        ? subcommands.values().stream().map(Supplier::get).toArray()
                        : new Object[] {one.get()});
    }

    protected Method method(String name) {
        return CommandLine.getCommandMethods(getClass(), name).getFirst();
    }

    /** Returns the exit status. */
    protected int run(AdminOptions admin, Calls calls) {
        try (AdminClient broker = new AdminClient(admin.connect(context))) {
            calls.execute(broker);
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

    protected int run(JsonOptions options, Request request, Consumer<JsonNode> table) {
        return run(options.admin, broker -> print(request.send(broker), options.json, table));
    }

    protected void print(JsonNode answer, boolean json, Consumer<JsonNode> table) {
        if (json) {
            // JSON escapes only the ASCII controls; the escapes added here are JSON too.
            answer.toPrettyString().lines().forEach(this::printLine);
        } else {
            table.accept(answer);
        }
    }

    /** A table of an answer's items. */
    protected Consumer<JsonNode> items(String... columns) {
        return answer -> JsonTables.rows(answer.path("items"), context.out(), columns);
    }

    /** The same, and how many items there are in all. */
    protected Consumer<JsonNode> page(String... columns) {
        return items(columns).andThen(answer -> printLine(ListOptions.footer(answer)));
    }

    protected Consumer<JsonNode> items(Listing listing, String... columns) {
        return answer ->
                listing.print(JsonTables.table(answer.path("items"), columns), context.out());
    }

    protected Consumer<JsonNode> page(Listing listing, String... columns) {
        return items(listing, columns).andThen(answer -> printLine(ListOptions.footer(answer)));
    }

    protected void printLine(String line) {
        context.out().println(Table.escapeControls(line));
    }
}
