package io.rotamq.server.stream;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.durablegroup.change.RetiredStreams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.FormerStream;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the streams that their groups have left by changes, and that now fill the disk. */
public final class UnreadStreams {
    private UnreadStreams() {}

    /** Each stream is reported with the group that was the last to leave it. */
    public static List<Problem> leftBy(
            GroupDefinition group, Catalog catalog, StreamService service) {
        return group.formerStreams().stream()
                .filter(each -> lastDeparture(catalog, each.id()).equals(Optional.of(each)))
                .flatMap(each -> each.in(catalog).stream())
                .flatMap(each -> problem(catalog, each, service.isInFile(each.name())).stream())
                .toList();
    }

    static Optional<Problem> problem(Catalog catalog, StreamDefinition stream, boolean inFile) {
        Retention limits = stream.retention();
        if (!stream.groups().isEmpty()
                || limits.maxAge() > 0
                || limits.limitsSize()
                || RetiredStreams.isRetired(stream)
                || lastDeparture(catalog, stream.id()).isEmpty()
                || holdsDeadLetters(catalog, stream)) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        "stream_unread",
                        "Stream %s goes on storing every message without a limit, although its groups have left it"
                                .formatted(stream.name()),
                        (inFile
                                        ? "Give it a limit in the configuration file. If nothing"
                                                + " needs it, remove it there, restart the broker,"
                                                + " and run rotamq streams delete %1$s"
                                        : "If nothing needs it, run rotamq streams delete %1$s."
                                                + " Otherwise give it a limit with rotamq streams"
                                                + " update %1$s --max-age 7d")
                                .formatted(stream.name())));
    }

    private static Optional<FormerStream> lastDeparture(Catalog catalog, long stream) {
        return catalog.formerStreams().stream()
                .filter(each -> each.id() == stream)
                .max(Comparator.comparingLong(FormerStream::sealedAt));
    }

    private static boolean holdsDeadLetters(Catalog catalog, StreamDefinition stream) {
        try {
            catalog.without(stream.name());
            return false;
        } catch (StreamException needed) {
            return true;
        }
    }
}
