package io.rotamq.config.lint;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.config.parser.Glob;
import java.util.ArrayList;
import java.util.List;

/** Finds patterns of a sharing rule that are valid but unlikely to match what was intended. */
public final class RulePatternWarnings {
    private RulePatternWarnings() {}

    /** One message for each doubtful pattern, with the cause and the fix. */
    public static List<String> warnings(Glob share, Glob filter) {
        List<String> warnings = new ArrayList<>();
        String name = share.pattern();
        if (name.chars().anyMatch(c -> "/+#".indexOf(c) >= 0)) {
            String bare = name.replaceFirst("^\\$share/", "").split("/", 2)[0];
            warnings.add(
                    "share %s never matches, because a share name has no /, + or #; write %s"
                            .formatted(quoted(name), quoted(bare.isEmpty() ? "*" : asGlob(bare))));
        }
        String topics = filter.pattern();
        String unprefixed = topics.replaceFirst("^(\\$share/[^/]*|\\$queue)/", "");
        if (!unprefixed.equals(topics)) {
            warnings.add(
                    "filter %s includes the shared subscription prefix; write %s"
                            .formatted(quoted(topics), quoted(unprefixed)));
        } else if (!topics.contains("*") && !asGlob(topics).equals(topics)) {
            warnings.add(
                    "filter "
                            + quoted(topics)
                            + " matches only groups with exactly this filter, because + and # are"
                            + " not wildcards in a rule; to match others too, write "
                            + quoted(asGlob(topics)));
        }
        return warnings;
    }

    private static String asGlob(String pattern) {
        return pattern.replace('+', '*').replace('#', '*');
    }
}
