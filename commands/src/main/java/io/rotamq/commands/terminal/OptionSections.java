package io.rotamq.commands.terminal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists a command's options under headings, the usual ones first and all others last. */
public final class OptionSections {
    private final Map<String, List<String>> sections = new LinkedHashMap<>();
    private String lastHeading = "";
    private List<String> lastFlags = List.of();

    public OptionSections section(String heading, String... flags) {
        sections.put(heading, List.of(flags));
        return this;
    }

    /** A section that follows even the other options. */
    public OptionSections last(String heading, List<String> flags) {
        lastHeading = heading;
        lastFlags = flags;
        return this;
    }

    public CommandSpec applyTo(CommandSpec command) {
        command.usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .sectionMap()
                .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, this::render);
        return command;
    }

    private String render(Help help) {
        CommandSpec command = help.commandSpec();
        List<OptionSpec> rest = new ArrayList<>(command.options());
        rest.removeIf(OptionSpec::hidden);
        List<OptionSpec> last = take(command, lastFlags, rest);
        StringBuilder text = new StringBuilder();
        sections.forEach((heading, flags) ->
                text.append(section(help, heading, take(command, flags, rest))));
        rest.sort(Help.createShortOptionNameComparator());
        return text
                + section(help, "Other options", rest)
                + (last.isEmpty() ? "" : section(help, lastHeading, last));
    }

    private static List<OptionSpec> take(
            CommandSpec command, List<String> flags, List<OptionSpec> from) {
        List<OptionSpec> options =
                flags.stream().map(command::findOption).filter(Objects::nonNull).toList();
        from.removeAll(options);
        return options;
    }

    private static String section(Help help, String heading, List<OptionSpec> options) {
        return "%n%s:%n%s".formatted(heading, help.optionListExcludingGroups(options));
    }
}
