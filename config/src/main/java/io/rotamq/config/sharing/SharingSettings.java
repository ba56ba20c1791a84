package io.rotamq.config.sharing;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.GroupOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of shared subscriptions.
 *
 * @param enabled whether they are available
 */
public record SharingSettings(boolean enabled, SharingRules rules) {
    public static final Setting<Boolean> ENABLED = OptionSettings.of(GroupOption.ENABLED);
    public static final Setting<List<RawValue.Entry>> RULES =
            Setting.of(
                            "sharing.rules",
                            new EntryListType(SharingRule.SCHEMA),
                            "",
                            "Options for individual groups. The first sharing rule whose `share`"
                                + " and `filter` match a group applies. Options that it omits have"
                                + " the values above. Runtime rules override only the options that"
                                + " they name.")
                    .with(Caveat.FIRST_MATCH);

    public static final Section SECTION =
            new Section(
                    "Sharing",
                    "",
                    Stream.concat(OptionSettings.DEFAULTS.stream(), Stream.of(RULES)).toList());

    public static SharingSettings of(Values values) throws ConfigurationException {
        return new SharingSettings(values.get(ENABLED), SharingRules.of(values, values.get(RULES)));
    }
}
