package io.rotamq.server.listener.tls;

import io.rotamq.bridge.remote.Credentials;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.RemoteAddress;
import io.rotamq.config.peers.Authorities.Authority;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds every file of certificates that a node reads, and in each the certificate that limits its
 * use. A file that cannot be read is left out, since its user reports that.
 */
public final class CertificateFiles {
    private static final Comparator<X509Certificate> BY_END =
            Comparator.comparing(X509Certificate::getNotAfter);

    private final Instant now;
    private final List<CertificateInUse> found = new ArrayList<>();

    private CertificateFiles(Instant now) {
        this.now = now;
    }

    /**
     * The certificates of a node, with one name each.
     *
     * @param reloaded has the settings that a reload changes: the bridges and the hooks
     */
    public static List<CertificateInUse> read(
            Configuration started, Configuration reloaded, Instant now) {
        CertificateFiles files = new CertificateFiles(now);
        files.listeners(started);
        if (started.cluster().enabled()) {
            files.cluster(started.cluster(), started.authorities().cluster());
        }
        files.serverAuthorities("hooks-ca", reloaded.security().http().ca());
        reloaded.bridges().forEach(files::bridge);
        return List.copyOf(files.found);
    }

    private void listeners(Configuration configuration) {
        TlsSettings tls = configuration.tls();
        Authority issuer = configuration.authorities().clients();
        issuer("client-ca", issuer);
        if (configuration.listeners().tls().enabled()
                || configuration.listeners().wss().enabled()) {
            chain("listener", tls.certificate());
            if (tls.clientCertificate() != TlsSettings.ClientCertificate.NONE) {
                add(
                        issuer == null ? "client-ca" : "trusted-client-ca",
                        tls.clientCa(),
                        this::nextToEnd);
            }
        }
        TlsSettings admin = configuration.node().adminAccess().tls();
        chain("admin", admin == null ? null : admin.certificate());
    }

    private void cluster(ClusterSettings cluster, @Nullable Authority issuer) {
        chain("node", cluster.link().certificate());
        chain("etcd-client", cluster.etcd().certificate());
        issuer("cluster-ca", issuer);
        serverAuthorities(
                issuer == null ? "cluster-ca" : "trusted-cluster-ca", cluster.link().ca());
        serverAuthorities("etcd-ca", cluster.etcd().ca());
    }

    private void bridge(BridgeDefinition bridge) {
        if (bridge.addresses().stream().anyMatch(RemoteAddress::tls)) {
            chain("bridge:" + bridge.name(), bridge.tls().certificate());
            serverAuthorities("bridge-ca:" + bridge.name(), bridge.tls().ca());
        }
    }

    /** A chain ends with its first certificate to expire. */
    private void chain(String name, @Nullable Path file) {
        add(name, file, all -> Collections.min(all, BY_END));
    }

    /** A server needs only one of them, and such a file may be a bundle of public CAs. */
    private void serverAuthorities(String name, @Nullable Path file) {
        add(name, file, all -> Collections.max(all, BY_END));
    }

    /** The CA that signs, not its root or its successor in the same file. */
    private void issuer(String name, @Nullable Authority authority) {
        if (authority == null) {
            return;
        }
        try {
            X509Certificate own = authority.read().own().certificate();
            found.add(new CertificateInUse(name, authority.certificate(), own));
        } catch (IOException loggedByTheRenewal) {
            serverAuthorities(name, authority.certificate());
        }
    }

    /**
     * Each CA of clients may have devices of its own. One that was renewed under its name does not
     * count, nor does one that has expired beside others that have not.
     */
    private X509Certificate nextToEnd(List<X509Certificate> all) {
        Collection<X509Certificate> latest =
                all.stream()
                        .collect(
                                Collectors.toMap(
                                        X509Certificate::getSubjectX500Principal,
                                        each -> each,
                                        BinaryOperator.maxBy(BY_END)))
                        .values();
        return latest.stream()
                .filter(each -> each.getNotAfter().toInstant().isAfter(now))
                .min(BY_END)
                .orElseGet(() -> Collections.max(latest, BY_END));
    }

    private void add(
            String name,
            @Nullable Path file,
            Function<List<X509Certificate>, X509Certificate> choice) {
        if (file == null) {
            return;
        }
        try {
            found.add(
                    new CertificateInUse(name, file, choice.apply(Credentials.certificates(file))));
        } catch (IOException reportedByItsUser) {
            // It has no end to report.
        }
    }
}
