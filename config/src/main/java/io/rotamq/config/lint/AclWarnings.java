package io.rotamq.config.lint;

import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.SecuritySettings.Action;
import io.rotamq.config.settings.SecuritySettings.Permission;
import io.rotamq.mqtt.topic.SharePattern;
import io.rotamq.mqtt.topic.TopicPattern;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds ACL rules that are valid but cannot do what their author meant. */
public final class AclWarnings {
    private static final Pattern PLACEHOLDER = Pattern.compile("%[uc]|\\$\\{");
    private static final TopicPattern BRIDGE_STATES = TopicPattern.of("$SYS/broker/connection/#");
    private static final TopicPattern EVERYTHING = TopicPattern.of("#");

    /** Bounds the pairwise comparison in generated lists. */
    private static final int MAX_COMPARED = 1_000;

    private final List<Parsed> rules;

    private record Parsed(AclRule rule, @Nullable SharePattern share, TopicPattern topics) {
        static Parsed of(AclRule rule) {
            SharePattern share = SharePattern.parse(rule.topic());
            return new Parsed(
                    rule, share, share == null ? TopicPattern.of(rule.topic()) : share.topics());
        }

        boolean allows() {
            return rule.permission() == Permission.ALLOW;
        }

        boolean allowsNameOnly() {
            return allows() && share != null && share.isNameOnly();
        }

        /** Only such a rule admits a client to a durable group. */
        boolean namesGroups() {
            return rule.action() != Action.PUBLISH && (share != null || topics.equals(EVERYTHING));
        }

        Action action() {
            return share == null ? rule.action() : Action.SUBSCRIBE;
        }
    }

    public AclWarnings(List<AclRule> rules) {
        this.rules = rules.stream().map(Parsed::of).toList();
    }

    /** The problem of the rule at that index, with its fix. */
    public Optional<String> of(int index) {
        Parsed parsed = rules.get(index);
        return placeholder(parsed.rule())
                .or(() -> unmatchable(parsed))
                .or(() -> shadowed(index))
                .or(() -> missingAllow(index));
    }

    /** Whether an earlier rule decides all that the rule at that index would. */
    public boolean isOverridden(int index) {
        return shadowing(index).anyMatch(i -> !stillDecidesDurableGroups(i, index));
    }

    private static Optional<String> placeholder(AclRule rule) {
        if (rule.topic().contains("${")) {
            return Optional.of(
                    "${...} is matched literally; write %c for ${clientid} and %u for ${username}");
        }
        if (PLACEHOLDER.matcher(rule.user().pattern() + " " + rule.client().pattern()).find()) {
            return Optional.of(
                    "placeholders in user and client are matched literally; write * there, and"
                            + " %u or %c in the topic");
        }
        return Optional.empty();
    }

    private static Optional<String> unmatchable(Parsed parsed) {
        String topic = parsed.rule().topic();
        boolean publish = parsed.rule().action() == Action.PUBLISH;
        if (SharePattern.hasSharePrefix(topic) && publish) {
            return Optional.of(
                    "never matches: clients publish to topics, not to groups; remove the"
                            + " share prefix");
        }
        if (SharePattern.hasSharePrefix(topic) && parsed.share() == null) {
            return Optional.of(
                    "never matches: a group has a name and a filter; write $share/NAME/# or"
                            + " $share/NAME/FILTER");
        }
        if (publish && topic.startsWith("$SYS/") && !BRIDGE_STATES.overlaps(parsed.topics())) {
            return Optional.of(
                    "never matches: clients cannot publish under $SYS; use action: subscribe");
        }
        return Optional.empty();
    }

    private Optional<String> shadowed(int index) {
        // A rule that is needed for durable groups is the usual partner of one on the topics.
        return shadowing(index)
                .filter(i -> !(rules.get(index).allows() && stillDecidesDurableGroups(i, index)))
                .mapToObj(i -> overridden(i + 1, stillDecidesDurableGroups(i, index)))
                .findFirst();
    }

    private static String overridden(int number, boolean onlyForPlainGroups) {
        return ("is overridden by rule %d%s, because the first rule that applies decides; move it"
                        + " above that rule%s")
                .formatted(
                        number,
                        onlyForPlainGroups ? " for plain groups" : "",
                        onlyForPlainGroups ? "" : ", or remove it");
    }

    private IntStream shadowing(int index) {
        return IntStream.range(0, Math.min(index, MAX_COMPARED))
                .filter(i -> shadows(rules.get(i), rules.get(index)));
    }

    private boolean stillDecidesDurableGroups(int earlier, int later) {
        return rules.get(earlier).allows()
                && !rules.get(earlier).namesGroups()
                && rules.get(later).namesGroups();
    }

    private static boolean shadows(Parsed earlier, Parsed later) {
        Action action = earlier.rule().action();
        if (!covers(earlier.rule().user(), later.rule().user())
                || !covers(earlier.rule().client(), later.rule().client())
                || (earlier.rule().anonymous() && !later.rule().anonymous())
                || (action != Action.ALL && action != later.action())) {
            return false;
        }
        SharePattern first = earlier.share();
        SharePattern second = later.share();
        if (first != null && (second == null || !first.matchesName(second.shareName()))) {
            return false;
        }
        if (first == null && second != null && earlier.allows() && !later.allows()) {
            // Any topic allowed earlier is a way into the group that was meant to be closed.
            return earlier.topics().overlaps(later.topics());
        }
        return !(earlier.allowsNameOnly() && !later.allowsNameOnly() && later.allows())
                && earlier.topics().covers(later.topics());
    }

    /** Only a * matches a *, so matching the other pattern as text proves inclusion. */
    private static boolean covers(Glob earlier, Glob later) {
        return earlier.matches(later.pattern());
    }

    private Optional<String> missingAllow(int index) {
        if (index == 0 && rules.stream().noneMatch(Parsed::allows)) {
            return Optional.of(
                    "no rule allows anything, so everything is denied; to allow the rest, end the"
                            + " list with {topic: \"#\"}");
        }
        if (rules.get(index).allowsNameOnly()
                && rules.stream()
                        .noneMatch(r ->
                                r.allows()
                                        && !r.allowsNameOnly()
                                        && r.action() != Action.PUBLISH)) {
            return Optional.of(
                    "allows a share name but no topic; write $share/NAME/FILTER, or add a rule"
                            + " that allows the topics");
        }
        return Optional.empty();
    }
}
