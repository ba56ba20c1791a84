package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.server.Broker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;

/** The outcome of a {@code rotamq} command that was run in this JVM. */
public record Cli(int status, String out, String err) {
    /** What {@code passwd} is told. */
    public static final String PASSWORD = "sesame";

    public static Cli run(String... arguments) {
        return run(Map.of(), arguments);
    }

    public static Cli run(Map<String, String> environment, String... arguments) {
        return run(environment, new StopAtOnce(), arguments);
    }

    /** A runner that gets no stop signal, and so must end by itself. */
    public static Cli runToItsEnd(String... arguments) {
        return run(
                Map.of(),
                new StopAtOnce() {
                    @Override
                    public void onStop(Duration needed, Runnable action) {}
                },
                arguments);
    }

    private static Cli run(
            Map<String, String> environment, StopSignal signal, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandContext context =
                new CommandContext(
                        environment,
                        new PrintWriter(out),
                        new PrintWriter(err),
                        prompt -> PASSWORD);
        int status = new Main(Broker::start, signal).run(context, arguments);
        return new Cli(status, out.toString(), err.toString());
    }

    /** Returns the exit status of a command whose output goes to the given context. */
    public static int run(CommandContext context, String... arguments) {
        return new Main(Broker::start, new StopAtOnce()).run(context, arguments);
    }

    /** The output of a command that must succeed. */
    public static String output(String... arguments) {
        Cli result = run(arguments);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    static class StopAtOnce implements StopSignal {
        @Override
        public void arm() {}

        @Override
        public void await() {}

        @Override
        public void exit(int status) {
            throw new AssertionError("a command returns its status");
        }
    }
}
