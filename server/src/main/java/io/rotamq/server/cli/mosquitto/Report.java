package io.rotamq.server.cli.mosquitto;

import io.rotamq.formats.text.Tokens;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The lines that were not carried over. It never quotes one, since it may hold a secret. */
final class Report {
    private final Map<Directive, String> reasons =
            new TreeMap<>(
                    Comparator.comparing(Directive::file).thenComparingInt(Directive::number));

    /** The first reason for a line stands. */
    void add(Directive line, String subject, String reason) {
        reasons.putIfAbsent(
                line, line.location() + ": " + Tokens.abbreviate(subject) + ": " + reason);
    }

    void add(Directive line, String reason) {
        add(line, line.key().split("=", 2)[0], reason);
    }

    List<String> lines() {
        return List.copyOf(reasons.values());
    }
}
