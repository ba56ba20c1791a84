package io.rotamq.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.settings.Settings;
import io.rotamq.core.port.DropReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the manual against the repository: names in the code, links and drop reasons. */
class PagesTest {
    private static final Path ROOT = Path.of("..");
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Pattern TEST =
            Pattern.compile("`([A-Z]\\w*(?:Test|[a-z0-9]IT))(?:\\.(\\w+))?`");
    private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]\\w*)(?:\\.\\w+)?`");
    private static final Pattern PACKAGE =
            Pattern.compile(
                    "`((?:api|bench|bridge|cluster|commands|config|core|formats|mqtt|replication"
                            + "|runner|server|storage|testkit|tools|worker)(?:\\.[a-z0-9]+)+)`");
    private static final Pattern LINK =
            Pattern.compile("]\\(([^):#]*?)(?:#([^)]+?))?(?: \"[^\"]*\")?\\)");
    private static final Pattern CASE_ROW = Pattern.compile("(?m)^- `(C\\d+)` ");
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"(C\\d+)\"\\)");

    private static final List<Path> JAVA_FILES = javaFiles();
    private static final Map<String, String> SOURCES =
            JAVA_FILES.stream()
                    .filter(file -> className(file).matches(".*(Test|IT)"))
                    .collect(
                            Collectors.toMap(
                                    PagesTest::className, PagesTest::read, String::concat));

    private static List<Path> javaFiles() {
        try (Stream<Path> modules = Files.list(ROOT)) {
            List<Path> found = new ArrayList<>();
            for (Path sources : modules.map(m -> m.resolve("src")).filter(Files::exists).toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(found::add);
                }
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String className(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(DOCS)) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyTestThatAPageNamesExists(Path page) {
        List<String> missing = new ArrayList<>();
        Matcher test = TEST.matcher(read(page));
        while (test.find()) {
            String source = SOURCES.get(test.group(1));
            String method = test.group(2);
            if (source == null || (method != null && !source.contains(" void " + method + "("))) {
                missing.add(test.group());
            }
        }
        assertThat(missing).as("tests named in %s", page).isEmpty();
    }

    static Stream<Path> contributorPages() throws IOException {
        return pages().stream().filter(PagesTest::isForContributors);
    }

    private static boolean isForContributors(Path page) {
        return page.startsWith(DOCS.resolve("internals")) || page.endsWith("CONTRIBUTING.md");
    }

    @ParameterizedTest
    @MethodSource("contributorPages")
    void everyClassThatAPageNamesExists(Path page) {
        assertThat(CLASS.matcher(read(page)).results().map(name -> name.group(1)))
                .filteredOn(
                        name -> JAVA_FILES.stream().noneMatch(file -> className(file).equals(name)))
                .isEmpty();
    }

    /** Some settings look like packages, such as {@code cluster.replicas}. */
    @ParameterizedTest
    @MethodSource("contributorPages")
    void everyPackageThatAPageNamesExists(Path page) {
        assertThat(PACKAGE.matcher(read(page)).results().map(name -> name.group(1)))
                .filteredOn(name -> Settings.SCHEMA.find(name) == null && !isPackage(name))
                .isEmpty();
    }

    private static boolean isPackage(String name) {
        String directory = "io/rotamq/" + name.replace('.', '/') + "/";
        return JAVA_FILES.stream().anyMatch(file -> file.toString().contains(directory));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyRelativeLinkResolves(Path page) {
        Matcher link = LINK.matcher(read(page));
        while (link.find()) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            assertThat(target).as("link in %s", page).exists();
            if (link.group(2) != null) {
                assertThat(anchors(target))
                        .as("link from %s to %s", page, target)
                        .contains(link.group(2));
            }
        }
    }

    @Test
    void theMonitoringPageSaysWhatToDoForEveryAlert() {
        String page = read(DOCS.resolve("operations/monitoring.md"));
        String rules = read(DOCS.resolveSibling("deploy/monitoring/alerts.yaml"));

        assertThat(
                        Pattern.compile("alert: RotaMQ(\\w+)")
                                .matcher(rules)
                                .results()
                                .map(alert -> alert.group(1)))
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(page).contains("`" + alert + "`"));
    }

    @Test
    void everyPageIsInTheIndexOrIsListedForContributors() throws IOException {
        String index = read(DOCS.resolve("README.md"));
        String contributing = read(ROOT.resolve("CONTRIBUTING.md"));
        assertThat(pages())
                .filteredOn(
                        page -> page.startsWith(DOCS) && !page.equals(DOCS.resolve("README.md")))
                .isNotEmpty()
                .allMatch(page ->
                        isForContributors(page)
                                ? contributing.contains("](" + ROOT.relativize(page) + ") |")
                                : index.contains("](" + DOCS.relativize(page) + ") |"));
    }

    @Test
    void onlyThePagesForContributorsNameTests() throws IOException {
        assertThat(pages())
                .filteredOn(page -> TEST.matcher(read(page)).find())
                .allMatch(PagesTest::isForContributors);
    }

    private static List<String> anchors(Path page) {
        return read(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceAll("[^\\w -]", "").strip().replace(' ', '-'))
                .map(anchor -> anchor.toLowerCase(Locale.ROOT))
                .toList();
    }

    @Test
    void theListedCasesAreExactlyThoseWithTaggedTests() {
        List<String> listed =
                CASE_ROW.matcher(read(ROOT.resolve("docs/internals/cases.md")))
                        .results()
                        .map(row -> row.group(1))
                        .toList();
        List<String> tagged =
                SOURCES.values().stream()
                        .flatMap(source -> TAG.matcher(source).results())
                        .map(tag -> tag.group(1))
                        .distinct()
                        .toList();
        assertThat(listed).isNotEmpty().containsExactlyInAnyOrderElementsOf(tagged);
    }

    @Test
    void everyDocumentedEtcdCommandEnablesAutoCompaction() throws IOException {
        assertThat(pages().stream().flatMap(page -> read(page).replace("\\\n", " ").lines()))
                .filteredOn(line -> line.strip().matches("etcd( +[-&].*)?"))
                .isNotEmpty()
                .allMatch(command -> command.contains("--auto-compaction-retention"));
    }

    @Test
    void everyDropReasonIsDocumented() {
        String page = read(ROOT.resolve("docs/reference/metrics.md"));
        assertThat(DropReason.values())
                .allMatch(reason -> page.contains("| `" + reason.label() + "` |"));
    }
}
