package io.rotamq.server;

import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.ProtocolSettings;
import io.rotamq.config.settings.SessionSettings;
import io.rotamq.config.settings.StoreSettings;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.SharingSettings;

/** Maps the configuration to the core's settings. */
final class CoreConfiguration {
    private CoreConfiguration() {}

    static CoreSettings of(Configuration configuration, int shards) {
        return new CoreSettings(
                shards,
                protocol(configuration),
                limits(configuration),
                sessions(configuration.sessions()),
                sharing(configuration.sharing()),
                tolerance(configuration.mqtt()),
                new CoreSettings.Paging(
                        queueBytes(configuration),
                        CoreSettings.Paging.PAGE_BYTES,
                        configuration.storage().residentMessages(),
                        configuration.sessions().fixedLength(),
                        configuration.sessions().fixedBytes(),
                        configuration.storage().queueBytes() != StoreSettings.QUARTER_OF_DISK,
                        configuration.sessions().fixedOverflow()));
    }

    /** The data directory exists by now, since the store is open. */
    private static long queueBytes(Configuration configuration) {
        StoreSettings storage = configuration.storage();
        if (!storage.enabled()) {
            return 0;
        }
        return storage.queueBytes() == StoreSettings.QUARTER_OF_DISK
                ? configuration.node().data().toFile().getTotalSpace() / 4
                : storage.queueBytes();
    }

    private static CoreSettings.Tolerance tolerance(ProtocolSettings mqtt) {
        return new CoreSettings.Tolerance(
                mqtt.receiveMaximumOverrun() == ProtocolSettings.ReceiveMaximumOverrun.SLOW,
                mqtt.controlCharacters() == ProtocolSettings.ControlCharacters.REFUSE);
    }

    private static CoreSettings.Protocol protocol(Configuration configuration) {
        ProtocolSettings mqtt = configuration.mqtt();
        String response = mqtt.responseInformation();
        return new CoreSettings.Protocol(
                mqtt.receiveMaximum(),
                configuration.limits().maxPacketSize(),
                mqtt.topicAliasMaximum(),
                mqtt.topicAliasMaximumOutbound(),
                mqtt.maxQos(),
                mqtt.retainAvailable(),
                mqtt.wildcardSubscriptionAvailable(),
                mqtt.subscriptionIdentifiersAvailable(),
                mqtt.serverKeepAlive(),
                mqtt.maxKeepAlive(),
                response.isEmpty() ? null : response,
                mqtt.clientIdPattern(),
                configuration.subscriptions().overlap());
    }

    private static CoreSettings.Limits limits(Configuration configuration) {
        return new CoreSettings.Limits(
                configuration.limits().memory(),
                configuration.limits().mailbox(),
                configuration.limits().connectTimeout().toMillis(),
                configuration.limits().maxSubscriptionsPerSession(),
                configuration.limits().maxClientIdLength(),
                configuration.retained().maxMessages(),
                configuration.retained().maxBytes(),
                configuration.sys().interval().toMillis());
    }

    private static CoreSettings.Sessions sessions(SessionSettings sessions) {
        return new CoreSettings.Sessions(
                sessions.maxExpiry().toSeconds(),
                sessions.maxInflight(),
                sessions.maxQueuedMessages(),
                sessions.maxQueuedBytes(),
                sessions.maxQueuedAge().toMillis(),
                sessions.queueOverflow() == SessionSettings.QueueOverflow.DROP_OLDEST,
                sessions.memory());
    }

    private static SharingSettings sharing(io.rotamq.config.sharing.SharingSettings sharing) {
        return new SharingSettings(sharing.enabled(), sharing.rules());
    }
}
