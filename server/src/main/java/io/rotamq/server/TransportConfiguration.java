package io.rotamq.server;

import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.LimitSettings;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.mqtt.codec.DecoderLimits;
import io.rotamq.server.listener.Endpoint;
import io.rotamq.server.listener.Endpoints;
import io.rotamq.server.listener.EventLoops;
import io.rotamq.server.listener.OriginPolicy;
import io.rotamq.server.listener.TlsFiles;
import io.rotamq.server.listener.TransportLimits;
import io.rotamq.server.node.tuning.FileDescriptors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Binds the configured listeners. */
final class TransportConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(TransportConfiguration.class);

    /** A cap above this is usual, and worth a warning only when a connection is refused. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private TransportConfiguration() {}

    static Endpoints bind(
            Configuration configuration, EventLoops loops, Supplier<SecuritySettings> security)
            throws IOException {
        var listeners = configuration.listeners();
        var webSocket =
                new Endpoint.WebSocket(
                        listeners.websocketPath(),
                        new OriginPolicy(
                                listeners.allowedOrigins(),
                                () -> security.get().acceptsAnonymous()));
        List<Endpoint> wanted = new ArrayList<>();
        add(wanted, "mqtt", listeners.mqtt(), false, null, listeners.dualStack());
        add(wanted, "tls", listeners.tls(), true, null, listeners.dualStack());
        add(wanted, "websocket", listeners.websocket(), false, webSocket, listeners.dualStack());
        add(wanted, "wss", listeners.wss(), true, webSocket, listeners.dualStack());
        loops.coalesceReads(configuration.node().pollInterval());
        return Endpoints.bind(wanted, tls(configuration.tls()), limits(configuration), loops);
    }

    private static void add(
            List<Endpoint> wanted,
            String name,
            Listener listener,
            boolean tls,
            Endpoint.@Nullable WebSocket webSocket,
            boolean dualStack) {
        if (listener.enabled()) {
            wanted.add(
                    new Endpoint(
                            name,
                            listener.host(),
                            listener.port(),
                            tls,
                            webSocket,
                            listener.proxyProtocol(),
                            listener.proxyCertificate(),
                            !dualStack && listener.host().equals("0.0.0.0")));
        }
    }

    private static TransportLimits limits(Configuration configuration) {
        LimitSettings limits = configuration.limits();
        return new TransportLimits(
                maxConnections(configuration),
                limits.outboundBuffer(),
                CLOSE_TIMEOUT,
                new DecoderLimits(
                        limits.maxConnectSize(),
                        limits.maxPacketSize(),
                        configuration.mqtt().topicAliasMaximum()),
                configuration.security().rates().connections());
    }

    private static int maxConnections(Configuration configuration) {
        int configured = configuration.limits().maxConnections();
        FileDescriptors descriptors = FileDescriptors.ofProcess();
        int possible =
                descriptors.connections(
                        configuration.storage().enabled(), configuration.cluster().enabled());
        if (possible < configured) {
            LOG.atLevel(possible < FileDescriptors.FEW_CONNECTIONS ? Level.WARN : Level.INFO)
                    .log(
                            "Accepting at most {} connections, not limits.max-connections ({}): the"
                                    + " process may open only {} files (ulimit -n, LimitNOFILE)",
                            possible,
                            configured,
                            descriptors.limit());
        }
        return Math.min(configured, possible);
    }

    private static @Nullable TlsFiles tls(TlsSettings tls) {
        Path certificate = tls.certificate();
        Path key = tls.privateKey();
        if (certificate == null || key == null) {
            return null;
        }
        return new TlsFiles(
                certificate,
                key,
                tls.privateKeyPassword(),
                tls.clientCa(),
                switch (tls.clientCertificate()) {
                    case NONE -> TlsFiles.ClientCertificates.NONE;
                    case OPTIONAL -> TlsFiles.ClientCertificates.OPTIONAL;
                    case REQUIRED -> TlsFiles.ClientCertificates.REQUIRED;
                },
                tls.versions().stream().map(TlsSettings.TlsVersion::spelling).toList(),
                tls.ciphers(),
                tls.reloadInterval());
    }
}
