package io.rotamq.config.settings;

import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.util.List;

/**
 * Non-shared subscriptions.
 *
 * @param overlap what a client gets when several of its subscriptions match one message
 */
public record SubscriptionSettings(Overlap overlap) {

    /** How many copies of a message a client gets that several of its subscriptions match. */
    public enum Overlap {
        /** One, at the highest QoS, with all subscription identifiers. */
        MERGE,
        /** One for each subscription. */
        SEPARATE
    }

    static final Setting<Overlap> OVERLAP =
            Setting.of(
                    "subscriptions.overlap",
                    ValueTypes.choice(Overlap.class),
                    "merge",
                    "How a message that matches several non-shared subscriptions of a client is"
                        + " delivered. `merge`: one copy at the highest QoS, with all subscription"
                        + " identifiers. `separate`: one copy each.");

    static final Section SECTION = new Section("Subscriptions", "", List.of(OVERLAP));

    static SubscriptionSettings of(Values values) {
        return new SubscriptionSettings(values.get(OVERLAP));
    }
}
