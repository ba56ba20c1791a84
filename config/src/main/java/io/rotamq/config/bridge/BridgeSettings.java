package io.rotamq.config.bridge;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The bridges declared in the configuration file. */
public final class BridgeSettings {

    public static final Setting<List<RawValue.Entry>> BRIDGES =
            Setting.of(
                    "bridges",
                    new EntryListType(BridgeOptions.SCHEMA),
                    "",
                    "Connections to other MQTT brokers. Give every node of a cluster the same"
                            + " list.");

    public static final Section SECTION =
            new Section("Bridges", "See [bridges](../operations/bridges.md).", List.of(BRIDGES));

    private BridgeSettings() {}

    public static List<BridgeDefinition> of(Values values) throws ConfigurationException {
        List<BridgeDefinition> bridges = new ArrayList<>();
        for (RawValue.Entry entry : values.get(BRIDGES)) {
            BridgeDefinition bridge = BridgeOptions.read(values, entry);
            for (BridgeDefinition earlier : bridges) {
                if (earlier.name().equals(bridge.name())) {
                    throw ConfigurationException.at(
                            entry.origin(),
                            entry.name(),
                            "bridge " + bridge.name() + " is declared twice");
                }
                if (sharesSession(earlier, bridge)) {
                    throw ConfigurationException.at(
                            entry.origin(),
                            entry.name(),
                            "has the address and the client-id of bridge "
                                    + earlier.name()
                                    + ", so each would disconnect the other");
                }
            }
            bridges.add(bridge);
        }
        return List.copyOf(bridges);
    }

    private static boolean sharesSession(BridgeDefinition one, BridgeDefinition other) {
        String id = one.client().id();
        return id != null
                && id.equals(other.client().id())
                && !Collections.disjoint(one.addresses(), other.addresses());
    }
}
