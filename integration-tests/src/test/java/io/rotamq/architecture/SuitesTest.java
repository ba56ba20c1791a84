package io.rotamq.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code mvn test} starts no process, and every other test is in one suite of the root pom. */
class SuitesTest {
    private static final List<SourceFile> TESTS = SourceFile.readAll("test");
    private static final Pattern PROFILE =
            Pattern.compile(
                    "<name>suite</name><value>([^<]*).*\\s*<properties>\\s*<it.test>([^<]*)");
    private static final Pattern TEST_ANNOTATION =
            Pattern.compile(
                    "org\\.junit\\..*\\.(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)");

    /** Every broker refers to these, but only a cluster's peer and the doctor run them. */
    private static final Set<String> CONDITIONAL =
            Set.of(
                    "io.rotamq.cluster.supervisor.EtcdSupervisor",
                    "io.rotamq.server.doctor.ProgramChecks");

    /** A test needs such a folder to make a broker a cluster's peer. */
    private static final String CLUSTER_FOLDER = "io.rotamq.server.cluster.folder.ClusterFolder";

    private record Suite(String name, List<String> patterns) {
        boolean has(String test) {
            return patterns.stream().anyMatch(pattern -> matches(pattern, test));
        }

        /** As Failsafe reads a pattern, which may begin in any package. */
        static boolean matches(String pattern, String test) {
            String regex = ("**/" + pattern).replace("**/", "(.+/)?").replace("*", "\\w*");
            return test.replace('.', '/').matches(regex);
        }
    }

    @Test
    void noUnitTestRefersToCodeThatStartsAProcess() {
        Map<String, String> paths = pathsToAProcess();

        assertThat(paths)
                .containsKeys(
                        "io.rotamq.readme.ReadmePoolIT",
                        "io.rotamq.server.cluster.folder.PeersEtcdIT");
        assertThat(named("Test").stream().filter(paths::containsKey).map(paths::get))
                .as("tests that must be named *IT")
                .isEmpty();
    }

    @Test
    void everyClassWithTestsHasANameThatMavenRuns() {
        assertThat(TESTS)
                .filteredOn(source -> !source.isAbstract())
                .filteredOn(source ->
                        source.references().stream().anyMatch(TEST_ANNOTATION.asMatchPredicate()))
                .extracting(SourceFile::name)
                .isNotEmpty()
                .filteredOn(name -> !name.endsWith("Test") && !name.endsWith("IT"))
                .isEmpty();
    }

    @Test
    void everyIntegrationTestIsInExactlyOneSuite() throws IOException {
        List<Suite> suites = suites();

        assertThat(named("IT"))
                .isNotEmpty()
                .filteredOn(test -> suites.stream().filter(suite -> suite.has(test)).count() != 1)
                .isEmpty();
    }

    @Test
    void everyPatternSelectsIntegrationTestsOnly() throws IOException {
        List<String> tests = named("IT");

        assertThat(suites())
                .flatExtracting(Suite::patterns)
                .allMatch(pattern -> pattern.endsWith("IT"))
                .allMatch(pattern -> tests.stream().anyMatch(test -> Suite.matches(pattern, test)));
    }

    @Test
    void continuousIntegrationRunsEverySuite() throws IOException {
        List<String> scheduled =
                Pattern.compile("(?m)^suite (\\S+) (default|rest) ")
                        .matcher(Files.readString(Path.of("../scripts/check/suites.bash")))
                        .results()
                        .map(line -> line.group(1))
                        .toList();

        assertThat(
                        Stream.concat(
                                Stream.of("unit", "broker", "architecture", "lint"),
                                suites().stream().map(Suite::name)))
                .containsExactlyInAnyOrderElementsOf(scheduled);
    }

    private static List<String> named(String suffix) {
        return TESTS.stream().map(SourceFile::name).filter(name -> name.endsWith(suffix)).toList();
    }

    private static List<Suite> suites() throws IOException {
        return PROFILE.matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .map(found ->
                        new Suite(found.group(1), List.of(found.group(2).strip().split(",\\s*"))))
                .toList();
    }

    /** For each class that can start a process, the references that lead there. */
    private static Map<String, String> pathsToAProcess() {
        List<SourceFile> sources = new ArrayList<>(TESTS);
        sources.addAll(SourceFile.readAll("main"));
        sources.removeIf(source -> CONDITIONAL.contains(source.name()));
        Map<String, String> paths = new HashMap<>();
        for (SourceFile test : TESTS) {
            test.references().stream()
                    .filter(type -> CONDITIONAL.contains(type) || type.equals(CLUSTER_FOLDER))
                    .forEach(type -> paths.put(test.name(), test.name() + " -> " + type));
        }
        do {
            for (SourceFile source : sources) {
                source.references().stream()
                        .filter(type -> paths.containsKey(type) || startsAProcess(type))
                        .findAny()
                        .map(type -> source.name() + " -> " + paths.getOrDefault(type, type))
                        .ifPresent(path -> paths.putIfAbsent(source.name(), path));
            }
        } while (sources.removeIf(source -> paths.containsKey(source.name())));
        return paths;
    }

    /** Lincheck attaches its agent from a child process. */
    private static boolean startsAProcess(String type) {
        return type.endsWith(".ProcessBuilder") || type.startsWith("org.jetbrains.lincheck.");
    }
}
