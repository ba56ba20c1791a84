package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.server.Broker;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** Writes docs/reference/commands.md from the commands' own definitions. */
final class CommandReference {
    private static final int WIDTH = 110;

    private final CommandContext context;

    private CommandReference() {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        context = new CommandContext(Map.of(), nowhere, nowhere, _ -> null);
    }

    static String text() {
        return new CommandReference().page();
    }

    private String page() {
        List<CommandLine> listed =
                Overview.names().stream()
                        .map(this::command)
                        .flatMap(CommandReference::tree)
                        .toList();
        List<SharedOptions> shared = SharedOptions.of(listed);
        List<Section> sections = listed.stream().map(each -> Section.of(each, shared)).toList();
        CommonArguments common =
                new CommonArguments(sections.stream().map(Section::usage).toList());
        StringBuilder page = new StringBuilder(introduction(Cli.output("--help").strip()));
        page.append(common.section());
        shared.forEach(options -> page.append(options.section()));
        sections.forEach(each -> page.append(each.text(common)));
        return page.toString();
    }

    private static String introduction(String overview) {
        return """
        # Commands

        This page is generated from the commands' own help, which `rotamq help COMMAND` prints.
        [The command line](../guides/commands.md) explains how a command finds its broker, and
        [Configuration](configuration.md) lists the settings that `--set` takes.

        ```text
        %s
        ```

        ## Shared options

        Many commands take the same arguments and options. These are described only here, and each command names those that it takes.
        """
                .formatted(overview);
    }

    private CommandLine command(String name) {
        CommandLine root =
                new Main(Broker::start, new Cli.StopAtOnce()).withCommands(context, "", name);
        root.setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF)).setUsageHelpWidth(WIDTH);
        return root.getSubcommands().get(name);
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream()
                        .distinct()
                        .flatMap(CommandReference::tree));
    }

    /** A command's help, without the sets of options to which it links. */
    private record Section(CommandSpec spec, String usage, List<String> links) {
        static Section of(CommandLine command, List<SharedOptions> shared) {
            CommandSpec spec = command.getCommandSpec();
            List<String> links = new ArrayList<>();
            for (SharedOptions options : shared) {
                if (options.removeFrom(spec)) {
                    links.add(options.link());
                }
            }
            String usage =
                    command.getUsageMessage()
                            .replaceAll("(?m)^ +-h, --help .*\\n", "")
                            .replaceAll("(?m)^(Commands|Scenarios):\\n( .*\\n)+", "")
                            .replaceAll("(?m) +$", "");
            return new Section(spec, usage, links);
        }

        String text(CommonArguments common) {
            List<String> others =
                    Stream.concat(common.unnamedIn(usage).stream(), links.stream()).toList();
            return "\n%s %s\n\n```text\n%s\n```\n%s%s"
                    .formatted(
                            spec.parent().parent() == null ? "##" : "###",
                            spec.qualifiedName(),
                            common.removeFrom(usage)
                                    .replaceAll("\\n(Options|Other options):\\n(?=\\n|$)", "")
                                    .strip(),
                            sentence("It also takes", others),
                            sentence("See", subcommands()));
        }

        private List<String> subcommands() {
            return spec.subcommands().values().stream()
                    .distinct()
                    .map(CommandLine::getCommandSpec)
                    .map(each -> "[`%s`](#%s)".formatted(each.name(), each.qualifiedName("-")))
                    .toList();
        }
    }

    private static String sentence(String start, List<String> items) {
        return items.isEmpty() ? "" : "\n%s %s.\n".formatted(start, series(items));
    }

    private static String series(List<String> items) {
        String first = String.join(", ", items.subList(0, items.size() - 1));
        return first.isEmpty() ? items.getLast() : first + " and " + items.getLast();
    }
}
