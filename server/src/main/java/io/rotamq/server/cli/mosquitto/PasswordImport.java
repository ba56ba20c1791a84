package io.rotamq.server.cli.mosquitto;

import io.rotamq.server.security.UsersFile;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Selects the entries of a password file that mean the same in a users file. */
final class PasswordImport {
    private PasswordImport() {}

    /** The hashes by user name. */
    static Map<String, String> read(List<Directive> lines, boolean hasAcl, Report report) {
        Map<String, String> hashes = new LinkedHashMap<>();
        Map<String, Directive> seen = new HashMap<>();
        for (Directive line : lines) {
            String[] parts = line.text().split(":", 2);
            String name = parts[0].trim();
            String subject = "user " + name;
            Directive earlier = seen.put(name, line);
            if (parts.length < 2 || name.isEmpty()) {
                report.add(line, "user", "not of the form name:hash");
            } else if (earlier != null) {
                hashes.remove(name);
                Stream.of(earlier, line)
                        .forEach(each ->
                                report.add(each, subject, "left out: listed more than once"));
            } else if (!UsersFile.isMosquittoHash(parts[1].trim())) {
                report.add(line, subject, "left out: no valid hash; use rotamq passwd");
            } else if (hasAcl && name.contains("*")) {
                report.add(line, subject, "left out: an access rule cannot name a user with *");
            } else {
                hashes.put(name, parts[1].trim());
            }
        }
        return hashes;
    }
}
