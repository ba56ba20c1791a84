package io.rotamq.server;

import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.admin.AdminServer;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.cluster.digest.FileInUse;
import io.rotamq.server.cluster.digest.SharedFile;
import io.rotamq.server.listener.Endpoints;
import io.rotamq.server.security.acl.Acl;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the files that must be equal on all nodes from the parts that use them.
 *
 * @param source null until the broker has started, and for one without a command line
 */
record FileWiring(
        Configuration configuration,
        @Nullable AccessWiring access,
        @Nullable AdminServer admin,
        Endpoints endpoints,
        Supplier<@Nullable ConfigurationSource> source) {

    /** Without those that this node has no use for, such as tokens without an admin port. */
    Map<SharedFile, FileInUse> inUse() {
        Map<SharedFile, FileInUse> files = new EnumMap<>(SharedFile.class);
        List<X509Certificate> trusted = endpoints.clientAuthorities();
        if (admin != null) {
            files.put(SharedFile.TOKENS, admin.tokensInUse());
        }
        if (access != null) {
            files.putAll(access.security().filesInUse());
            files.put(SharedFile.ACCESS_RULES, rules(access.security().acl()));
        }
        if (trusted.isEmpty()) {
            files.remove(SharedFile.REVOCATIONS);
        }
        Path clientCa = configuration.tls().clientCa();
        if (clientCa != null) {
            Digest inForce = trusted.isEmpty() ? null : Digest.ofCertificates(trusted);
            files.put(SharedFile.CLIENT_CA, authorities(clientCa, inForce));
        }
        Path clusterCa = configuration.cluster().link().ca();
        if (configuration.cluster().enabled() && clusterCa != null) {
            files.put(SharedFile.CLUSTER_CA, authorities(clusterCa, null));
        }
        return files;
    }

    private static FileInUse authorities(Path file, @Nullable Digest inForce) {
        return new FileInUse(
                file, inForce, () -> Digest.ofCertificates(List.of(PemReader.certificates(file))));
    }

    private FileInUse rules(Acl acl) {
        Digest inForce = Acl.digest(acl.ofFile());
        ConfigurationSource known = source.get();
        return known == null
                ? new FileInUse(null, inForce, () -> inForce)
                : new FileInUse(known.file(), inForce, () -> rulesOf(known));
    }

    private static Digest rulesOf(ConfigurationSource source) throws IOException {
        try {
            return Acl.digest(source.reload().configuration().security().acl());
        } catch (ConfigurationException e) {
            throw new IOException(e);
        }
    }
}
