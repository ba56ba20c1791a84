package io.rotamq.tools.work;

import io.rotamq.tools.client.OptionValues;
import io.rotamq.tools.work.handler.CommandHandler;
import io.rotamq.tools.work.handler.HttpHandler;
import io.rotamq.tools.work.handler.JobHandler;
import io.rotamq.tools.work.handler.RequestHeaders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code rotamq work} for its HTTP mode; a picocli mixin. */
final class HandlerOptions {
    @Option(names = "--http", paramLabel = "URL", description = "POST each job to this URL.")
    private @Nullable String url;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "'NAME: VALUE'",
            description = "A header for each request; repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--header-file",
            paramLabel = "FILE",
            description =
                    "More headers, one per line. Read again when the endpoint refuses the"
                            + " credentials.")
    private @Nullable Path headerFile;

    @Option(
            names = "--http-ca-file",
            paramLabel = "PEM",
            description = "CA certificates to trust for the URL instead of the system's.")
    private @Nullable Path caFile;

    @Option(
            names = "--max-header-size",
            paramLabel = "SIZE",
            description = "The limit on the values of a job's headers (default: 6KiB).")
    private @Nullable String maxHeaderSize;

    /** Throws IllegalArgumentException with a message for the user. */
    JobHandler handler(List<String> command, Consumer<String> log) {
        if (url == null) {
            OptionValues.require(!command.isEmpty(), "give --http URL or -- COMMAND");
            OptionValues.require(
                    headers.isEmpty()
                            && headerFile == null
                            && caFile == null
                            && maxHeaderSize == null,
                    "--header, --header-file, --http-ca-file and --max-header-size need --http");
            return new CommandHandler(command);
        }
        OptionValues.require(command.isEmpty(), "give either --http or a command");
        String size = Objects.requireNonNullElse(maxHeaderSize, "6KiB");
        int maxHeaderBytes =
                OptionValues.within(
                        "--max-header-size in bytes",
                        OptionValues.bytes("--max-header-size", size),
                        512,
                        Integer.MAX_VALUE);
        return new HttpHandler(
                url, new RequestHeaders(headers, headerFile), caFile, maxHeaderBytes, log);
    }
}
