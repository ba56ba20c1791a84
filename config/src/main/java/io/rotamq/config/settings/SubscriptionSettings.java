package io.rotamq.config.settings;

import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.CoreSettings.Overlap;
import java.util.List;

/**
 * Non-shared subscriptions.
 *
 * @param overlap what a client gets when several of its subscriptions match one message
 */
public record SubscriptionSettings(Overlap overlap) {

    static final Setting<Overlap> OVERLAP =
            Setting.of(
                    "subscriptions.overlap",
                    ValueTypes.choice(Overlap.class),
                    "auto",
                    "How a message that matches several non-shared subscriptions of a client is"
                        + " delivered. `merge`: one copy at the highest QoS, with all subscription"
                        + " identifiers. `separate`: one copy each. `auto`: `merge`, unless that"
                        + " copy would have several identifiers, which some clients cannot take.");

    static final Section SECTION = new Section("Subscriptions", "", List.of(OVERLAP));

    static SubscriptionSettings of(Values values) {
        return new SubscriptionSettings(values.get(OVERLAP));
    }
}
