package io.rotamq.server.security.external;

import io.rotamq.core.port.Identity;
import io.rotamq.server.listener.AddressRange;
import io.rotamq.server.security.external.LoginRules.Malformed;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Decides whether the rules of one login apply to its client, by the fields with which EMQX limits
 * a rule to some clients. All conditions of a rule must hold. Not thread-safe.
 */
final class RuleConditions {
    /** What a rule permits or denies, and remarks. */
    private static final Set<String> NOT_CONDITIONS =
            Set.of(
                    "permission",
                    "action",
                    "topic",
                    "topics",
                    "qos",
                    "retain",
                    "comment",
                    "description",
                    LoginRule.NUMBER);

    private static final Map<String, String> EMQX_LISTENERS =
            Map.of(
                    "mqtt",
                    "tcp:default",
                    "tls",
                    "ssl:default",
                    "websocket",
                    "ws:default",
                    "wss",
                    "wss:default");

    private static final String ZONE = "default";
    private static final Pattern NEGATION = Pattern.compile("\\(\\?<?!|\\[\\^");

    /** Java would read PCRE's {@code [:digit:]} as a set of five characters. */
    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:(\\^?)([a-z]+):]");

    /** The characters that all expressions of a login may read; they run on an event loop. */
    private static final int MAX_STEPS = 200_000;

    private final Identity client;
    private final Set<String> problems = new LinkedHashSet<>();
    private int steps;

    /** In the order in which one condition overrules another. */
    enum Outcome {
        MET,
        /** A field is unknown, an expression took too long, or there is no connection to judge. */
        UNDECIDED,
        UNMET;

        static Outcome of(boolean met) {
            return met ? MET : UNMET;
        }
    }

    RuleConditions(Identity client) {
        this.client = client;
    }

    /** Why rules were undecided, for operators. */
    Set<String> problems() {
        return problems;
    }

    /** A condition that cannot be read is undecided. */
    Outcome of(JsonNode rule) {
        try {
            return check(rule);
        } catch (Malformed e) {
            return Outcome.UNDECIDED;
        }
    }

    Outcome check(JsonNode rule) throws Malformed {
        Outcome all = Outcome.MET;
        for (Map.Entry<String, JsonNode> field : rule.properties()) {
            if (!NOT_CONDITIONS.contains(field.getKey()) && !field.getValue().isNull()) {
                Outcome one = check(field.getKey(), field.getValue());
                all = one.compareTo(all) > 0 ? one : all;
            }
        }
        return all;
    }

    private Outcome check(String field, JsonNode value) throws Malformed {
        return switch (field) {
            case "clientid_re" -> find(pattern(field, value), client.clientId());
            case "username_re" -> find(pattern(field, value), client.username());
            case "zone_re" -> find(pattern(field, value), ZONE);
            case "zone" -> Outcome.of(text(field, value).equals(ZONE));
            case "listener" -> isListener(text(field, value));
            case "listener_re" -> findListener(pattern(field, value));
            case "ipaddr" -> isInRange(text(field, value));
            default -> {
                problems.add("the unknown field " + field);
                yield Outcome.UNDECIDED;
            }
        };
    }

    private Outcome isInRange(String text) throws Malformed {
        AddressRange range = AddressRange.parse(text);
        if (range == null) {
            throw new Malformed("its ipaddr is not an address or a network such as 10.0.0.0/8");
        }
        AddressRange peer = AddressRange.parse(client.connection().host().split("%", 2)[0]);
        return peer == null ? Outcome.UNDECIDED : Outcome.of(range.contains(peer.address()));
    }

    private Outcome isListener(String name) {
        String own = client.connection().listener();
        return client.hasConnection()
                ? Outcome.of(name.equals(own) || name.equals(EMQX_LISTENERS.get(own)))
                : Outcome.UNDECIDED;
    }

    /** Either name may match, but an expression that excludes one would match the other. */
    private Outcome findListener(Pattern pattern) {
        if (!client.hasConnection()) {
            return Outcome.UNDECIDED;
        }
        String own = client.connection().listener();
        Outcome byOwn = find(pattern, own);
        Outcome byEmqx = find(pattern, EMQX_LISTENERS.getOrDefault(own, own));
        if (byOwn != byEmqx && NEGATION.matcher(pattern.pattern()).find()) {
            problems.add("a listener_re that excludes only one of the listener's two names");
            return Outcome.UNDECIDED;
        }
        return byOwn.compareTo(byEmqx) < 0 ? byOwn : byEmqx;
    }

    /** Unanchored, as in EMQX. */
    private Outcome find(Pattern pattern, @Nullable String text) {
        try {
            return Outcome.of(text != null && pattern.matcher(new Metered(text)).find());
        } catch (TooManySteps | StackOverflowError e) {
            problems.add("a regular expression that takes too long");
            return Outcome.UNDECIDED;
        }
    }

    private static String text(String field, JsonNode value) throws Malformed {
        String text = value.stringValue("");
        if (text.isEmpty()) {
            throw new Malformed("its " + field + " is empty or not a string");
        }
        return text;
    }

    private static Pattern pattern(String field, JsonNode value) throws Malformed {
        String expression =
                POSIX_CLASS
                        .matcher(text(field, value).replace("(?P<", "(?<"))
                        .replaceAll(found ->
                                (found.group(1).isEmpty() ? "\\\\p{" : "\\\\P{")
                                        + className(found.group(2))
                                        + "}");
        try {
            return Pattern.compile(expression, Pattern.UNIX_LINES);
        } catch (PatternSyntaxException e) {
            throw new Malformed(
                    "its " + field + " is not a regular expression: " + e.getDescription());
        }
    }

    private static String className(String posix) {
        return switch (posix) {
            case "xdigit" -> "XDigit";
            case "ascii" -> "ASCII";
            default -> Character.toUpperCase(posix.charAt(0)) + posix.substring(1);
        };
    }

    private static final class TooManySteps extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooManySteps() {
            super(null, null, false, false);
        }
    }

    /** Ends a search that backtracks without bound, which a client's choice of name can cause. */
    private final class Metered implements CharSequence {
        private final String text;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw new TooManySteps();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
