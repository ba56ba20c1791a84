package io.rotamq.qualify;

import io.rotamq.tools.qualify.QualifyCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A finished run of the command. */
record QualifyRun(int status, String out, String err, Path directory) {
    /** Runs against a local port, with a short settle time unless the options give another. */
    static QualifyRun against(int port, Path directory, String... options) {
        return against("127.0.0.1:" + port, directory, options);
    }

    static QualifyRun against(String address, Path directory, String... options) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments =
                Stream.concat(
                                Stream.of(address, "--out=" + directory, "--settle=100ms"),
                                Stream.of(options))
                        .toArray(String[]::new);
        int status =
                new CommandLine(new QualifyCommand())
                        .setOverwrittenOptionsAllowed(true)
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .execute(arguments);
        return new QualifyRun(status, out.toString(), err.toString(), directory);
    }

    String file(String name) {
        try {
            return Files.readString(directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(err, e);
        }
    }

    Stream<JsonNode> checks() {
        return JsonMapper.shared().readTree(file("report.json")).path("checks").valueStream();
    }

    JsonNode check(String id) {
        return checks().filter(check -> check.path("id").asString().equals(id))
                .findFirst()
                .orElseThrow();
    }

    String finding(String check, String field) {
        return check(check).path("finding").path(field).asString("");
    }

    /** One field of each of a check's deliveries. */
    List<String> records(String check, String field) {
        return check(check)
                .path("records")
                .valueStream()
                .map(each -> each.path(field).asString())
                .toList();
    }
}
