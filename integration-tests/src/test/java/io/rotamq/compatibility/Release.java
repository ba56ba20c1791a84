package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.FullCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The releases whose fixtures {@link Recorder} wrote. */
enum Release {
    /** It has no streams, replication, tokens or worker library. */
    FIRST("0070dc1"),
    /** It has no queue pages, bans, presence events, rules from a login or runner. */
    SECOND("95ac57b"),
    /** It has no gate, delayed messages, bridges, runtime users, cluster folder or chart. */
    THIRD("fac5a5a9"),
    /** It has no parked jobs, attempt history, contexts, backup archives or database output. */
    FOURTH("244088a5"),
    /** Version 1.0.0. */
    FIFTH("3a60549f"),
    /** Version 1.1.0. */
    SIXTH("5816c849");

    /** Requests that were refused and are now served, with what must hold instead. */
    private static final Map<String, String> NOW_ACCEPTED =
            Map.of(
                    "exit 2 groups show g --admin=URL",
                    "exit 0 groups show g --admin=URL",
                    "route POST /api/v1/streams {\"name\":\"overlapping\",\"topics\":[\"s/1\"]} ->"
                            + " 409",
                    "route POST /api/v1/streams {\"name\":\"overlapping\",\"topics\":[\"s/1\"]} ->"
                            + " 200");

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    /** This release and the later ones. The short run leaves out those before the fourth. */
    List<Release> andLater() {
        return Stream.of(values())
                .filter(each -> each.isAtLeast(this))
                .filter(each -> FullCheck.IS_ON || each.isAtLeast(FOURTH))
                .toList();
    }

    boolean isAtLeast(Release other) {
        return compareTo(other) >= 0;
    }

    List<String> lines(String list) throws IOException {
        List<String> lines = Files.readAllLines(fixture(list));
        assertThat(lines).isNotEmpty();
        return lines;
    }

    /** Additions are free. */
    void assertNothingLost(String list, Set<String> current) throws IOException {
        assertThat(lines(list))
                .filteredOn(line -> !current.contains(NOW_ACCEPTED.getOrDefault(line, line)))
                .as("lost from %s of %s", list, commit)
                .isEmpty();
    }

    void unpack(String archive, Path directory) throws IOException {
        Archives.unpack(fixture(archive), directory);
        try (Stream<Path> files = Files.walk(directory, 2)) {
            for (Path clock : files.filter(file -> file.endsWith("clock.json")).toList()) {
                asOfAnotherBoot(clock);
            }
        }
    }

    /**
     * The machine that wrote the fixture would take any suspension since for a jump of its clock.
     */
    private static void asOfAnotherBoot(Path clock) throws IOException {
        Files.writeString(
                clock, Files.readString(clock).replace("\"boot\":\"", "\"boot\":\"earlier-"));
    }

    private Path fixture(String name) {
        return Path.of("src/test/resources/compatibility", commit, name);
    }

    @Override
    public String toString() {
        return commit;
    }
}
