package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Whatever the previous release offered is still there, unless the manual has a step for it. */
final class ReleasedNames {
    private static final Path CHANGES = Path.of("src/test/resources/compatibility/changes.txt");
    private static final Path STEPS = Path.of("../docs/operations/upgrading.md");

    /** The lines of a list that an upgrade step gives up. */
    record Change(String step, String list, Pattern lines) {
        static Change parse(String text) {
            String[] columns = text.split(" +", 3);
            return new Change(columns[0], columns[1], Pattern.compile(columns[2]));
        }

        boolean covers(String line) {
            return lines.matcher(line).matches();
        }
    }

    private ReleasedNames() {}

    /** Additions are free. */
    static void assertKept(String list, Set<String> current) throws IOException {
        // A field that was null has no type in the list.
        assertKept(
                list,
                line ->
                        current.contains(line)
                                || (line.startsWith("json ")
                                        && current.stream()
                                                .anyMatch(each -> each.startsWith(line + " "))));
    }

    static void assertKept(String list, Predicate<String> holds) throws IOException {
        List<String> lost = Release.PREVIOUS.lines(list).stream().filter(holds.negate()).toList();
        List<Change> changes =
                Files.readAllLines(CHANGES).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .map(Change::parse)
                        .filter(change -> change.list().equals(list))
                        .toList();
        List<String> problems = problems(lost, changes, Files.readString(STEPS));
        assertThat(String.join("\n", problems)).as("%s against %s", list, CHANGES).isEmpty();
    }

    static List<String> problems(List<String> lost, List<Change> changes, String page) {
        List<String> problems = new ArrayList<>();
        for (Change change : changes) {
            if (!page.contains("\n| `" + change.step() + "` |")) {
                problems.add("no such upgrade step: " + change.step());
            }
            if (lost.stream().noneMatch(change::covers)) {
                problems.add("not lost: " + change.lines());
            }
        }
        lost.stream()
                .filter(line -> changes.stream().noneMatch(change -> change.covers(line)))
                .forEach(line -> problems.add("lost without a step: " + line));
        return problems;
    }
}
