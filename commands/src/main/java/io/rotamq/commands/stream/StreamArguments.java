package io.rotamq.commands.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import java.net.URLEncoder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Names a stream on the command line. */
class StreamArguments {
    static final String STREAMS = "/api/v1/streams";

    @Parameters(index = "0", paramLabel = "STREAM", description = "The name of the stream.")
    String name = "";

    String path() throws AdminClient.Failed {
        return STREAMS + segment("STREAM", name);
    }

    /** Refuses what would address another resource. */
    private static String segment(String label, String name) throws AdminClient.Failed {
        if (name.contains("/") || name.matches("\\.{0,2}")) {
            throw new AdminClient.Failed(
                    label + ": \"" + name + "\" is not a name; see rotamq streams list",
                    ExitStatus.USAGE);
        }
        return "/" + encoded(name);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /** Also names one of its subscriptions. */
    static final class OfGroup extends StreamArguments {
        @Parameters(index = "1", paramLabel = "SHARE", description = "The share name.")
        String share = "";

        @Option(
                names = "--filter",
                paramLabel = "FILTER",
                description = "The group's topic filter; needed only if there is a choice.")
        @Nullable String filter;

        String groupPath() throws AdminClient.Failed {
            return path()
                    + "/subscriptions"
                    + segment("SHARE", share)
                    + (filter == null ? "" : "?filter=" + encoded(filter));
        }
    }
}
