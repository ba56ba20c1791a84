package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.formats.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One section of libpq's connection service file.
 *
 * @param parameters in the order of the file, in which the first of a name counts
 */
record ServiceFile(Path file, List<Map.Entry<String, String>> parameters) {
    /** Where Debian's and Red Hat's builds of libpq look. */
    private static final List<String> SYSTEM_DIRECTORIES =
            List.of("/etc/postgresql-common", "/etc/sysconfig/pgsql");

    /** The section of the user's file, or else of the system's. */
    static ServiceFile find(String service, Environment environment) {
        String named = environment.variable("PGSERVICEFILE");
        String directory = environment.variable("PGSYSCONFDIR");
        List<Path> files = new ArrayList<>();
        files.add(named == null ? environment.inHome(".pg_service.conf") : Path.of(named));
        require(
                named == null || Files.exists(files.getFirst()),
                "PGSERVICEFILE names " + named + ", and there is no such file");
        (directory == null ? SYSTEM_DIRECTORIES : List.of(directory))
                .forEach(each -> files.add(Path.of(each, "pg_service.conf")));
        for (Path file : files) {
            List<String> lines = Files.exists(file) ? lines(file) : List.of();
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).startsWith("[" + service + "]")) {
                    return section(file, lines, i + 1);
                }
            }
        }
        throw new IllegalArgumentException(
                "the database service '%s' is not defined in %s"
                        .formatted(
                                service,
                                files.stream()
                                        .map(Path::toString)
                                        .collect(Collectors.joining(" or "))));
    }

    private static List<String> lines(Path file) {
        try {
            return TextFile.read(file, 1).lines().map(String::strip).toList();
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static ServiceFile section(Path file, List<String> lines, int first) {
        List<Map.Entry<String, String>> parameters = new ArrayList<>();
        for (int i = first; i < lines.size() && !lines.get(i).startsWith("["); i++) {
            String line = lines.get(i);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String place = file + ":" + (i + 1) + ": ";
            String[] pair = line.split("=", 2);
            require(!line.startsWith("ldap:"), place + "a lookup by LDAP is not supported");
            require(pair.length == 2, place + "the line must be NAME=VALUE");
            String name = pair[0].strip();
            require(!name.equals("service"), place + "a service cannot name another service");
            // After "name=", libpq keeps spaces, as a password may begin with one.
            parameters.add(Map.entry(name, name.equals(pair[0]) ? pair[1] : pair[1].strip()));
        }
        return new ServiceFile(file, parameters);
    }
}
