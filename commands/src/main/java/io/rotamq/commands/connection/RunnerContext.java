package io.rotamq.commands.connection;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Gives {@code rotamq work} the connection options of a context. The runner knows nothing of it.
 */
public final class RunnerContext {
    private static final String FLAG = "--context";

    private RunnerContext() {}

    /** Adds {@code --context} to the command. */
    public static CommandLine withFlag(Object command) {
        CommandLine line = new CommandLine(command);
        line.getCommandSpec()
                .addOption(
                        OptionSpec.builder(FLAG)
                                .type(String.class)
                                .paramLabel("CONTEXT")
                                .description(Contexts.HELP)
                                .build());
        return line;
    }

    /** Sets the options that the command line has left out. */
    public static void apply(ParseResult given, Map<String, String> environment)
            throws IOException {
        String flag = given.hasMatchedOption(FLAG) ? given.matchedOptionValue(FLAG, "") : null;
        Optional<Contexts.Choice> choice = new Contexts(environment).choose(flag);
        if (choice.isEmpty()) {
            return;
        }
        SavedContext context = choice.get().context();
        List<String> saved = context.addresses(SavedContext.BROKER);
        List<String> brokers = given.matchedOptionValue("--broker", saved);
        if (brokers.isEmpty()) {
            throw new IOException(
                    "the context %s has no MQTT address: pass --broker, or add the context again with it"
                            .formatted(context.name()));
        }
        if (!choice.get().named() && !saved.containsAll(brokers)) {
            return;
        }
        CommandSpec spec = given.commandSpec();
        spec.findOption("--broker").setValue(new ArrayList<>(brokers));
        fill(given, context, "tls");
        fill(given, context, "ca-file");
        // Half of one identity and half of another would be neither.
        fill(given, context, "username", "password", "password-file");
        fill(given, context, "cert", "key", "key-password-file");
    }

    /** Sets those options together, unless one of them is given. */
    private static void fill(ParseResult given, SavedContext context, String... options) {
        if (Stream.of(options).anyMatch(option -> given.hasMatchedOption("--" + option))) {
            return;
        }
        for (String option : options) {
            String text = context.options().get(option);
            if (text != null) {
                OptionSpec flag = given.commandSpec().findOption("--" + option);
                flag.setValue(convert(text, flag.type()));
            }
        }
    }

    private static Object convert(String text, Class<?> type) {
        if (type == Path.class) {
            return Path.of(text);
        }
        return type == boolean.class ? Boolean.valueOf(text) : text;
    }
}
