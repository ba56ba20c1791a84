package io.rotamq.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command blocks of a Markdown page, which a test takes one after the other. */
public final class Page {
    /** A {@code sh} block, and the {@code text} block that follows it directly, if any. */
    private static final Pattern STEP =
            Pattern.compile("(?sm)^```sh\n(.*?)^```$(?:\\s*^```text\n(.*?)^```$)?");

    private final String text;
    private final List<Step> remaining = new ArrayList<>();

    /** Commands, and all that the page says they print. */
    public record Step(String commands, String output) {}

    private Page(String text) {
        this.text = text;
        for (Matcher step = STEP.matcher(text); step.find(); ) {
            remaining.add(new Step(step.group(1), Objects.requireNonNullElse(step.group(2), "")));
        }
    }

    /** Takes a path from the repository's root. */
    public static Page read(String path) throws IOException {
        return new Page(Files.readString(Path.of("..", path)));
    }

    /** The page from its start, with an address or a path of the test in place of its own. */
    public Page replace(String regex, Object replacement) {
        assertThat(text).containsPattern(regex);
        return new Page(text.replaceAll(regex, Matcher.quoteReplacement(replacement.toString())));
    }

    /** The first match in the whole page, prose included. */
    public String find(String regex) {
        Matcher found = Pattern.compile(regex, Pattern.MULTILINE).matcher(text);
        assertThat(found.find()).as("the page has %s", regex).isTrue();
        return found.group();
    }

    public boolean hasNext() {
        return !remaining.isEmpty();
    }

    public Step next() {
        return remaining.removeFirst();
    }

    /** The first remaining block whose commands have this text. */
    public Step step(String commands) {
        return remaining.stream()
                .filter(step -> step.commands().contains(commands))
                .findFirst()
                .orElseThrow();
    }

    public void assertAllWereRun() {
        assertThat(remaining).as("blocks that were not run").isEmpty();
    }
}
