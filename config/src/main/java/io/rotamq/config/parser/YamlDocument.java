package io.rotamq.config.parser;

import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Parses a YAML file into nodes, within limits on its size and depth. */
final class YamlDocument {
    private static final int MAX_MEBIBYTES = 4;
    private static final int MAX_DEPTH = 32;

    /** A quoted scalar on one line, or (group 1) a run of horizontal spaces outside one. */
    private static final Pattern QUOTED_OR_SPACES =
            Pattern.compile(
                    "(?<![^\\h\\v\\[{,:])(?:\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\n]++|'')*+')"
                            + "|(\\h++)");

    private YamlDocument() {}

    /** The root node; empty if the file has only comments. */
    static Optional<Node> read(Path file) throws ConfigurationException {
        try {
            String text = normaliseSpaces(TextFile.read(file, MAX_MEBIBYTES));
            LoadSettings settings = settings(text);
            checkDepth(file, new Parse(settings).parseString(text));
            return single(file, new Compose(settings).composeAllFromString(text));
        } catch (IOException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()));
        } catch (MarkedYamlEngineException e) {
            throw invalid(at(file, e.getProblemMark().or(e::getContextMark)), problem(e));
        } catch (YamlEngineException e) {
            String firstLine = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw invalid(file.toString(), firstLine);
        }
    }

    private static LoadSettings settings(String text) {
        return LoadSettings.builder()
                .setAllowNonScalarKeys(true) // YamlFile refuses them, with their line
                .setMaxAliasesForCollections(Integer.MAX_VALUE) // YamlFile limits their expansion
                .setCodePointLimit(Integer.MAX_VALUE)
                .setBufferSize(text.length() + 2) // refills make a long scalar quadratic
                .build();
    }

    /**
     * Text pasted from a web page has no-break spaces, which YAML treats as letters. They become
     * spaces where they indent or separate, and are kept inside a value and between quotes.
     */
    private static String normaliseSpaces(String text) {
        return QUOTED_OR_SPACES
                .matcher(text)
                .replaceAll(run ->
                        run.group(1) != null && isLayout(text, run)
                                ? run.group().replaceAll("[^\\t]", " ")
                                : Matcher.quoteReplacement(run.group()));
    }

    private static boolean isLayout(String text, MatchResult run) {
        return run.start() == 0
                || run.end() == text.length()
                || "\r\n:-,[{".indexOf(text.charAt(run.start() - 1)) >= 0
                || "\r\n:#,]}".indexOf(text.charAt(run.end())) >= 0;
    }

    /** The composer recurses, so depth is checked first on the flat stream of events. */
    private static void checkDepth(Path file, Iterable<Event> events)
            throws ConfigurationException {
        int depth = 0;
        for (Event event : events) {
            if (event instanceof CollectionStartEvent) {
                depth++;
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            }
            if (depth > MAX_DEPTH) {
                throw new ConfigurationException(
                        at(file, event.getStartMark())
                                + ": nesting exceeds the limit of "
                                + MAX_DEPTH
                                + " levels");
            }
        }
    }

    /** Empty documents, as a stray {@code ---} makes them, are skipped. */
    private static Optional<Node> single(Path file, Iterable<Node> documents)
            throws ConfigurationException {
        Node root = null;
        for (Node document : documents) {
            if (document.getTag().equals(Tag.NULL)) {
                continue;
            }
            if (root != null) {
                throw new ConfigurationException(
                        at(file, document.getStartMark())
                                + ": a second YAML document; remove the --- before it");
            }
            root = document;
        }
        return Optional.ofNullable(root);
    }

    private static String problem(MarkedYamlEngineException e) {
        String problem = Tokens.abbreviate(e.getProblem());
        boolean alias = (e.getContext() + problem).contains("alias");
        return alias ? problem + "; a value that begins with * needs quotes" : problem;
    }

    private static String at(Path file, Optional<Mark> mark) {
        return file + mark.map(each -> ":" + (each.getLine() + 1)).orElse("");
    }

    private static ConfigurationException invalid(String where, String problem) {
        return new ConfigurationException(where + ": not valid YAML: " + problem);
    }
}
