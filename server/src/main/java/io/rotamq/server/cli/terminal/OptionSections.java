package io.rotamq.server.cli.terminal;

import io.rotamq.mqtt.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists a command's options under headings, the usual ones first and all others last. */
@Internal
public final class OptionSections {
    private final Map<String, List<String>> sections = new LinkedHashMap<>();
    private final List<String> omitted = new ArrayList<>();

    public OptionSections section(String heading, String... flags) {
        sections.put(heading, List.of(flags));
        return this;
    }

    /** For flags that the command takes only to say why they do not apply. */
    public OptionSections omit(Collection<String> flags) {
        omitted.addAll(flags);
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
        rest.removeIf(option -> option.hidden() || omitted.contains(option.longestName()));
        StringBuilder text = new StringBuilder();
        sections.forEach(
                (heading, flags) -> {
                    List<OptionSpec> options =
                            flags.stream()
                                    .map(command::findOption)
                                    .filter(Objects::nonNull)
                                    .toList();
                    rest.removeAll(options);
                    text.append(section(help, heading, options));
                });
        rest.sort(Help.createShortOptionNameComparator());
        return text + section(help, "Other options", rest);
    }

    private static String section(Help help, String heading, List<OptionSpec> options) {
        return "%n%s:%n%s".formatted(heading, help.optionListExcludingGroups(options));
    }
}
