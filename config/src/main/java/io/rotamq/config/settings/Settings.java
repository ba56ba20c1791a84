package io.rotamq.config.settings;

import io.rotamq.config.bridge.BridgeSettings;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingSettings;
import io.rotamq.core.port.GroupOption;
import java.util.List;
import java.util.Map;

/** The list of all settings, which drives parsing, {@code config show} and the reference page. */
public final class Settings {
    /** In the order of the reference page. */
    public static final List<Section> SECTIONS =
            List.of(
                    NodeSettings.SECTION,
                    StoreSettings.SECTION,
                    Listeners.SECTION,
                    TlsSettings.SECTION,
                    SecuritySettings.SECTION,
                    AdminSettings.SECTION,
                    ProtocolSettings.SECTION,
                    LimitSettings.SECTION,
                    RateSettings.SECTION,
                    SessionSettings.SECTION,
                    SubscriptionSettings.SECTION,
                    SharingSettings.SECTION,
                    StreamSettings.SECTION,
                    BridgeSettings.SECTION,
                    RetainedSettings.SECTION,
                    DelaySettings.SECTION,
                    SysSettings.SECTION,
                    LogSettings.SECTION,
                    ClusterSettings.SECTION);

    public static final List<Setting<?>> ALL =
            SECTIONS.stream().<Setting<?>>flatMap(section -> section.settings().stream()).toList();

    /** EMQX's keys for the same settings; its values mean the same here. */
    private static final Map<String, Setting<?>> ALIASES =
            Map.of(
                    "mqtt.shared_subscription", SharingSettings.ENABLED,
                    "mqtt.shared_subscription_strategy", OptionSettings.DEFAULT_STRATEGY,
                    "mqtt.shared_subscription_initial_sticky_pick",
                            OptionSettings.of(GroupOption.INITIAL_PICK));

    public static final Schema SCHEMA = Schema.withAliases(ALL, ALIASES);

    private Settings() {}
}
