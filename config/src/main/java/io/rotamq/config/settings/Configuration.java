package io.rotamq.config.settings;

import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.BridgeSettings;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.sharing.SharingSettings;
import io.rotamq.core.stream.delay.DelayLimits;
import java.nio.file.Path;
import java.util.List;

/** The values of all settings, validated and immutable. */
public record Configuration(
        NodeSettings node,
        StoreSettings storage,
        ClusterSettings cluster,
        Listeners listeners,
        TlsSettings tls,
        Authorities authorities,
        Listener admin,
        ProtocolSettings mqtt,
        LimitSettings limits,
        SessionSettings sessions,
        SubscriptionSettings subscriptions,
        SharingSettings sharing,
        RetainedSettings retained,
        DelayLimits delayed,
        SysSettings sys,
        SecuritySettings security,
        LogSettings log,
        List<BridgeDefinition> bridges) {

    /** The store has its own subdirectory, because {@code node.data} may be a mount point. */
    public Path storeDirectory() {
        return node.data().resolve("store");
    }

    public StreamSettings streams() {
        return node.streams();
    }

    public static Configuration of(Values values) throws ConfigurationException {
        return new Configuration(
                NodeSettings.of(values),
                StoreSettings.of(values),
                ClusterSettings.of(values),
                Listeners.of(values),
                TlsSettings.of(values),
                Authorities.of(values, values.get(NodeSettings.DATA)),
                AdminSettings.of(values),
                ProtocolSettings.of(values),
                LimitSettings.of(values),
                SessionSettings.of(values),
                SubscriptionSettings.of(values),
                SharingSettings.of(values),
                RetainedSettings.of(values),
                DelaySettings.of(values),
                SysSettings.of(values),
                SecuritySettings.of(values),
                LogSettings.of(values),
                BridgeSettings.of(values));
    }
}
