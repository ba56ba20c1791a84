package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the named parameters of a statement. It knows only as much SQL as tells code from strings,
 * quoted names and comments; the database parses the rest.
 *
 * <p>It refuses a second statement, which could be a COMMIT.
 */
final class StatementScanner {
    /** None of these can end the transaction that holds the checkpoint. */
    private static final List<String> COMMANDS =
            List.of("INSERT", "UPDATE", "DELETE", "MERGE", "REPLACE", "WITH", "SELECT", "CALL");

    private static final Pattern WORD =
            Pattern.compile("[\\w\\P{ASCII}&&\\H][\\w$\\P{ASCII}&&\\H]*");
    private static final Pattern DOLLAR_QUOTE =
            Pattern.compile("\\$([A-Za-z_\\P{ASCII}][\\w\\P{ASCII}]*)?\\$");

    private final String text;
    private final boolean postgres;
    private final StringBuilder sql = new StringBuilder();
    private final List<Parameter> parameters = new ArrayList<>();
    private String command = "";
    private int at;
    private int brackets;
    private boolean ended;

    private StatementScanner(String text, boolean postgres) {
        this.text = text;
        this.postgres = postgres;
    }

    /** Throws IllegalArgumentException with a message for the user. */
    static JobStatement scan(String text, boolean postgres) {
        require(text.indexOf('\0') < 0, "the statement has a NUL character; is it in UTF-16?");
        return new StatementScanner(text, postgres).statement();
    }

    private JobStatement statement() {
        while (at < text.length()) {
            if (!skipSpaceOrComment()) {
                token();
            }
        }
        require(!command.isEmpty(), "the statement is empty");
        require(
                COMMANDS.contains(command),
                "the statement begins with "
                        + command
                        + ", and must begin with one of "
                        + String.join(", ", COMMANDS));
        return new JobStatement(sql.toString(), command, List.copyOf(parameters));
    }

    /** Comments stay in the statement, for the server's log. */
    private boolean skipSpaceOrComment() {
        int end = at;
        if (Character.isSpaceChar(text.charAt(at))) {
            sql.append(' '); // also for the no-break space of a statement copied from a web page
            at++;
            return true;
        } else if (Character.isWhitespace(text.charAt(at))) {
            end++;
        } else if (text.startsWith("--", at)) {
            while (end < text.length() && !isLineEnd(text.charAt(end))) {
                end++;
            }
        } else if (text.startsWith("/*", at)) {
            end = endOfComment();
        } else {
            return false;
        }
        copyTo(end);
        return true;
    }

    private boolean isLineEnd(char c) {
        return c == '\n' || postgres && c == '\r';
    }

    /** PostgreSQL's comments nest. */
    private int endOfComment() {
        int end = at + 2;
        for (int depth = 1; depth > 0; ) {
            require(end < text.length(), "the statement has a /* without its */");
            int change = text.startsWith("*/", end) ? -1 : 0;
            change = postgres && text.startsWith("/*", end) ? 1 : change;
            depth += change;
            end += change == 0 ? 1 : 2;
        }
        return end;
    }

    private void token() {
        char c = text.charAt(at);
        require(
                !ended || c == ';',
                "give one statement only; WITH or a function can change several tables");
        switch (c) {
            case ';' -> {
                ended = true;
                at++;
            }
            case '\'', '"' -> quoted(c, false);
            case ':' -> colon();
            case '?' -> questionMark();
            case '$' -> dollar();
            case '[', ']', '`' -> bracket(c);
            default -> word();
        }
    }

    private void word() {
        String word = wordAt(at);
        if (command.isEmpty()) {
            command = word.toUpperCase(Locale.ROOT);
        }
        copyTo(at + Math.max(1, word.length()));
        if (postgres && word.equalsIgnoreCase("e") && text.startsWith("'", at)) {
            quoted('\'', true);
        }
    }

    private String wordAt(int index) {
        Matcher word = WORD.matcher(text).region(index, text.length());
        return word.lookingAt() ? word.group() : "";
    }

    private void quoted(char quote, boolean backslashEscapes) {
        for (int end = at + 1; end < text.length(); end++) {
            char c = text.charAt(end);
            boolean doubled = c == quote && text.startsWith(String.valueOf(quote), end + 1);
            if (doubled || backslashEscapes && c == '\\') {
                end++;
            } else if (c == quote) {
                copyTo(end + 1);
                return;
            }
        }
        throw new IllegalArgumentException("the statement lacks a closing " + quote);
    }

    /** SQLite quotes names with these, and PostgreSQL has array subscripts. */
    private void bracket(char c) {
        if (!postgres && c != ']') {
            quoted(c == '[' ? ']' : c, false);
            return;
        }
        brackets += c == '[' ? 1 : c == ']' ? -1 : 0;
        copyTo(at + 1);
    }

    private void questionMark() {
        require(postgres, "the statement has a ?, but parameters have names: " + labels());
        sql.append("??"); // the driver's spelling of the operator
        at++;
    }

    private void dollar() {
        Matcher tag = DOLLAR_QUOTE.matcher(text).region(at, text.length());
        require(
                postgres && tag.lookingAt(),
                "the statement has $" + wordAt(at + 1) + ", but its parameters are " + labels());
        int close = text.indexOf(tag.group(), tag.end());
        require(close >= 0, "the statement lacks a closing " + tag.group());
        copyTo(close + tag.group().length());
    }

    private void colon() {
        if (text.startsWith("::", at)) {
            copyTo(at + 2);
            return;
        }
        String label = ":" + wordAt(at + 1);
        if (label.length() == 1 || Character.isDigit(label.charAt(1)) || followsLowerBound()) {
            copyTo(at + 1);
            return;
        }
        for (Parameter parameter : Parameter.values()) {
            if (parameter.label().equalsIgnoreCase(label)) {
                parameters.add(parameter);
                sql.append(parameter.placeholder(postgres));
                at += label.length();
                return;
            }
        }
        require(
                brackets > 0,
                "the statement has " + label + ", but its parameters are " + labels());
        copyTo(at + 1);
    }

    /** Whether this is the colon of an array slice, as in {@code a[1:id]}. */
    private boolean followsLowerBound() {
        return brackets > 0
                && (Character.isLetterOrDigit(text.charAt(at - 1))
                        || "_)]\"".indexOf(text.charAt(at - 1)) >= 0);
    }

    private void copyTo(int end) {
        if (!ended) {
            sql.append(text, at, end);
        }
        at = end;
    }

    private static String labels() {
        return Arrays.stream(Parameter.values())
                .map(Parameter::label)
                .collect(Collectors.joining(", "));
    }
}
