package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.FullCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    SIXTH("5816c849"),
    /** Version 1.2.0. */
    SEVENTH("89f44887");

    /** The only one with lists of names, and the only one that a running cluster mixes with. */
    static final Release PREVIOUS = SEVENTH;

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
