package io.rotamq.server;

import io.rotamq.api.ApiModule;
import io.rotamq.api.Nodes;
import io.rotamq.config.settings.Configuration;
import io.rotamq.core.Node;
import io.rotamq.core.port.StoreException;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.api.AccessChanges;
import io.rotamq.server.security.api.AccessMetrics;
import io.rotamq.server.security.api.AclRoutes;
import io.rotamq.server.security.api.CertificateRoutes;
import io.rotamq.server.security.api.UserRoutes;
import io.rotamq.server.security.ban.BanRoutes;
import io.rotamq.server.security.ban.Bans;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the users, rules, certificates and bans: their files, their records and their routes. */
record AccessWiring(
        Configuration configuration, AccessStore store, Bans bans, ReloadableSecurity security)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessWiring.class);

    /** Reads the files. */
    static AccessWiring open(Configuration configuration) throws StartException {
        AccessStore store = new AccessStore(SteadyClock.SYSTEM);
        Bans bans = new Bans(store);
        try {
            return new AccessWiring(
                    configuration,
                    store,
                    bans,
                    ReloadableSecurity.open(configuration.security(), store, bans::refusal));
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Reads the records: before the recovery checks sessions, and before the node joins. */
    void restore(Node node, @Nullable DataStore data) throws IOException {
        try {
            store.open(data == null ? null : data.store(), node.cluster());
        } catch (StoreException e) {
            throw new IOException(
                    "storage: " + configuration.storeDirectory() + ": " + e.getMessage(), e);
        }
        if (data != null) {
            bans.importFile(configuration.node().data().resolve("bans.json"));
        }
    }

    /** From now on, checks the sessions whenever access may have been revoked. */
    void enforce(Node node) {
        security.watch(() -> node.reauthorize(store.checkingSessions()));
    }

    /** Call once the node has joined its cluster. */
    void warnIfNobodyCanLogIn() {
        if (configuration.security().runtimeUsers() && !store.records().isUsed(AccessRecord.USER)) {
            LOG.warn("Nobody can log in yet: add a user with rotamq users add NAME --generate");
        }
    }

    void addRoutes(AdminWiring admin, Node node) {
        store.watchDownNodes(admin::downNodes);
        admin.consult(security::acl);
        admin.addAll(nodes -> modules(node, nodes));
        admin.measure(new AccessMetrics(store, security, bans));
    }

    private List<ApiModule> modules(Node node, Nodes nodes) {
        AccessChanges changes = new AccessChanges(store, nodes, node::sessions);
        return List.of(
                new UserRoutes(changes, security),
                new AclRoutes(changes, security, node.streams()::isDurable),
                new CertificateRoutes(changes, security, configuration),
                new BanRoutes(bans, store, node.admin(), nodes));
    }

    @Override
    public void close() {
        security.close();
        store.close();
    }
}
