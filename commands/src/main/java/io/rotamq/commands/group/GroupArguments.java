package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.ExitStatus;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Names one group on the command line. The broker completes a share name that is unique. */
final class GroupArguments {
    static final String NAME =
            "The share name, if only one group or one durable group has it, or the whole"
                    + " subscription: $share/SHARE/FILTER.";
    private static final String SHARE_PREFIX = "$share/";

    @Parameters(index = "0", arity = "0..1", paramLabel = "SHARE", description = NAME)
    private @Nullable String share;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILTER",
            description = "The topic filter; needed only if several groups have the share name.")
    private @Nullable String filter;

    boolean isSet() {
        return share != null;
    }

    Map<String, String> query() throws AdminClient.Failed {
        return query(Objects.requireNonNullElse(share, ""), filter);
    }

    /** The path of an action on the group, with the query that names it. */
    String path(String action) throws AdminClient.Failed {
        return GroupsCommand.GROUP + action + AdminClient.query(query());
    }

    static Map<String, String> query(String first, @Nullable String filter)
            throws AdminClient.Failed {
        String group = filter == null || filter.isEmpty() ? first : first + "/" + filter;
        String[] parts =
                (first.startsWith(SHARE_PREFIX) ? group.substring(SHARE_PREFIX.length()) : group)
                        .split("/", 2);
        if (parts[0].isEmpty() || (parts.length == 1 && filter != null)) {
            throw new AdminClient.Failed(
                    "name the group as SHARE, as SHARE FILTER, or as '$share/SHARE/FILTER' in"
                            + " single quotes so that the shell keeps $share",
                    ExitStatus.USAGE);
        }
        return parts.length == 1
                ? Map.of("share", parts[0])
                : Map.of("share", parts[0], "filter", parts[1]);
    }
}
