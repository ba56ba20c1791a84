package io.rotamq.server.cli;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A set of options that several commands take, and that the command reference lists once. */
record SharedOptions(String title, Set<Object> fields, String help) {
    static List<SharedOptions> of(List<CommandLine> commands) {
        return List.of(
                declaredIn(commands, "Connection options", "AdminOptions"),
                declaredIn(commands, "MQTT login options", "ConnectionOptions"),
                declaredIn(commands, "Benchmark options", "Scenario", "HostOptions"),
                declaredIn(commands, "Client options", "ClientOptions"),
                declaredIn(commands, "Traffic options", "TrafficOptions", "MessageScenario"));
    }

    /** An option whose help differs between commands, as by its default, stays with each. */
    private static SharedOptions declaredIn(
            List<CommandLine> commands, String title, String... classes) {
        List<OptionSpec> everywhere =
                commands.stream()
                        .flatMap(command -> command.getCommandSpec().options().stream())
                        .filter(option -> isDeclaredIn(option, classes))
                        .toList();
        CommandSpec first = everywhere.getFirst().command();
        List<OptionSpec> shared =
                first.options().stream()
                        .filter(option -> isDeclaredIn(option, classes))
                        .filter(option -> everywhere.stream().allMatch(o -> agree(option, o)))
                        .toList();
        return new SharedOptions(
                title,
                Set.copyOf(shared.stream().map(OptionSpec::userObject).toList()),
                first.commandLine().getHelp().optionListExcludingGroups(shared).stripTrailing());
    }

    private static boolean isDeclaredIn(OptionSpec option, String... classes) {
        return option.userObject() instanceof Field field
                && List.of(classes).contains(field.getDeclaringClass().getSimpleName());
    }

    private static boolean agree(OptionSpec one, OptionSpec other) {
        return !one.userObject().equals(other.userObject())
                || Arrays.equals(one.description(), other.description());
    }

    /** Returns whether the command had these options. */
    boolean removeFrom(CommandSpec command) {
        List<OptionSpec> own =
                command.options().stream()
                        .filter(option -> option.userObject() instanceof Field)
                        .filter(option -> fields.contains(option.userObject()))
                        .toList();
        own.forEach(command::remove);
        return !own.isEmpty();
    }

    String section() {
        return "\n### %s\n\n```text\n%s\n```\n".formatted(title, help);
    }

    String link() {
        String name = title.toLowerCase(Locale.ROOT);
        return "the [%s](#%s)".formatted(name.replace("mqtt", "MQTT"), name.replace(' ', '-'));
    }
}
