package io.rotamq.server.folder;

import io.rotamq.server.config.peers.Authorities;
import io.rotamq.server.config.settings.ClusterSettings;
import io.rotamq.server.config.settings.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * What a node runs besides its broker. There is one per node, shared by all who open it, so that it
 * lasts while a fenced broker starts again in the same process. Thread-safe.
 */
public final class NodeServices implements AutoCloseable {
    private static final Map<Key, NodeServices> OPEN = new HashMap<>();

    private final Key key;
    private final OwnCertificates certificates;
    private int users;

    private record Key(Path data, ClusterSettings cluster, Authorities authorities) {}

    private NodeServices(Key key, OwnCertificates certificates) {
        this.key = key;
        this.certificates = certificates;
    }

    /** Each call needs a {@link #close}. Exceptions have messages for the operator. */
    public static NodeServices open(Configuration configuration) throws IOException {
        Key key =
                new Key(
                        configuration.node().data(),
                        configuration.cluster(),
                        configuration.authorities());
        synchronized (OPEN) {
            NodeServices services = OPEN.get(key);
            if (services == null) {
                services = new NodeServices(key, OwnCertificates.start(configuration));
                OPEN.put(key, services);
            }
            services.users++;
            return services;
        }
    }

    @Override
    public void close() {
        synchronized (OPEN) {
            if (--users > 0) {
                return;
            }
            OPEN.remove(key);
        }
        certificates.close();
    }
}
