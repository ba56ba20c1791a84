package io.rotamq.server.cli.mosquitto;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code connection} line, with the lines of its file up to the next one.
 *
 * @param options all but the topics, under their current names
 */
record MosquittoBridge(Directive connection, Options options, List<Directive> topics) {
    private static final Map<String, String> FORMER_NAMES =
            Map.of(
                    "addresses", "address",
                    "clientid", "remote_clientid",
                    "username", "remote_username",
                    "password", "remote_password");

    MosquittoBridge(Directive connection, PathResolver paths) {
        this(connection, new Options(paths), new ArrayList<>());
    }

    /** Returns the line that this one overrides. */
    @Nullable Directive add(Directive line) {
        if (line.key().equals("topic")) {
            topics.add(line);
            return null;
        }
        return options.put(FORMER_NAMES.getOrDefault(line.key(), line.key()), line);
    }

    String name() throws IOException {
        return connection.word();
    }

    List<Directive> lines() {
        return Stream.of(List.of(connection), options.all(), topics).flatMap(List::stream).toList();
    }

    /** The rest of an option's line; null without the option. */
    @Nullable String text(String key) throws IOException {
        Directive line = options.get(key);
        return line == null ? null : line.value();
    }
}
