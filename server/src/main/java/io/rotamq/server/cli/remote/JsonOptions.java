package io.rotamq.server.cli.remote;

import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of a method that prints one answer of the admin API. */
final class JsonOptions {
    static final String JSON = "Print JSON, for programs.";

    @Mixin AdminOptions admin = new AdminOptions();

    @Option(names = "--json", description = JSON)
    boolean json;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** The given flags among those that {@link OptionFlags} added to the command. */
    Map<String, String> groupOptions() {
        return OptionFlags.given(command);
    }
}
