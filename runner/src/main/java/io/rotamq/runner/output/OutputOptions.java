package io.rotamq.runner.output;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The options of {@code rotamq work} for one output; a picocli mixin. */
public interface OutputOptions {
    /**
     * Makes the output without connecting it. Throws IllegalArgumentException with a message for
     * the user, also for options that are given without the one that selects the output.
     *
     * @param log prints a line; any thread
     * @return null if the user has not selected this output
     */
    @Nullable Output output(Consumer<String> log);
}
