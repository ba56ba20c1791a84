package io.rotamq.server.doctor;

import io.rotamq.config.peers.Authorities.Authority;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.listener.tls.CertificateFiles;
import io.rotamq.server.listener.tls.CertificateInUse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks each configured certificate once: its key, and its validity. One thread. */
final class CertificateChecks {
    private static final String CHECK = "certificates";

    /** Or a fifth of a short validity, by when automatic renewals have happened. */
    private static final Duration NOTICE = Duration.ofDays(30);

    private static final Comparator<X509Certificate> BY_EXPIRY =
            Comparator.comparing(X509Certificate::getNotAfter);

    /** Reads the certificate that matters among those of a file. */
    private interface Choice {
        X509Certificate from(Path file) throws IOException;
    }

    private final Configuration configuration;
    private final Instant now;
    private final boolean running;
    private final Set<Path> checked = new HashSet<>();
    private final List<Finding> findings = new ArrayList<>();

    CertificateChecks(Configuration configuration, Instant now, boolean running) {
        this.configuration = configuration;
        this.now = now;
        this.running = running;
    }

    void run(Consumer<Finding> report) {
        authority(configuration.authorities().cluster());
        authority(configuration.authorities().clients());
        if (configuration.listeners().tls().enabled()
                || configuration.listeners().wss().enabled()) {
            listener(configuration.tls());
        }
        listener(configuration.node().adminAccess().tls());
        if (configuration.cluster().enabled()) {
            ClusterSettings.Link link = configuration.cluster().link();
            ClusterSettings.Etcd etcd = configuration.cluster().etcd();
            check(link.certificate(), link.privateKey(), link.privateKeyPassword());
            check(link.ca(), null, null);
            check(etcd.certificate(), etcd.privateKey(), etcd.privateKeyPassword());
            check(etcd.ca(), null, null);
        }
        for (CertificateInUse each : CertificateFiles.read(configuration, configuration, now)) {
            check(each.file(), null, null, _ -> each.certificate());
        }
        if (findings.isEmpty()) {
            findings.add(Finding.ok(CHECK, "TLS is not used"));
        }
        findings.forEach(report);
    }

    private void authority(@Nullable Authority authority) {
        if (authority != null) {
            check(
                    authority.certificate(),
                    authority.privateKey(),
                    null,
                    _ -> authority.read().own().certificate());
        }
    }

    private void listener(@Nullable TlsSettings tls) {
        if (tls != null) {
            check(tls.certificate(), tls.privateKey(), tls.privateKeyPassword());
            check(tls.clientCa(), null, null);
        }
    }

    /** Without a key, the file holds CAs, of which one must last. */
    private void check(@Nullable Path file, @Nullable Path key, @Nullable String password) {
        check(
                file,
                key,
                password,
                path ->
                        key == null
                                ? Collections.max(List.of(PemReader.certificates(path)), BY_EXPIRY)
                                : PemReader.credentials(path, key, password).chain().getFirst());
    }

    private void check(
            @Nullable Path file, @Nullable Path key, @Nullable String password, Choice choice) {
        boolean own = configuration.authorities().issues(file);
        if (file == null || !checked.add(file) || (own && !running)) {
            return;
        }
        try {
            findings.add(validity(file, choice.from(file), own));
            if (key != null && password == null && isPublic(key)) {
                findings.add(
                        Finding.warning(CHECK, "every user may read " + key, "chmod o-rwx " + key));
            }
        } catch (IOException e) {
            findings.add(
                    Finding.error(
                            CHECK,
                            FileErrors.describe(e),
                            "copy the certificate and its key again, readable for the broker's"
                                    + " user"));
        }
    }

    private Finding validity(Path file, X509Certificate certificate, boolean own) {
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        String fix =
                own
                        ? "the node could not renew it: see its log, and check the CA's key"
                        : "replace it; a running node reads the new file by itself";
        if (now.isBefore(from)) {
            return Finding.error(
                    "clocks",
                    file + " is valid only from " + from + ", and the clock shows " + now,
                    ClusterChecks.SYNCHRONISE);
        }
        if (now.isAfter(until)) {
            return Finding.error(CHECK, file + " expired at " + until, fix);
        }
        // A backdated start must not make a short validity look long.
        Duration validity =
                own ? configuration.authorities().validity() : Duration.between(from, until);
        Duration left = Duration.between(now, until);
        return left.compareTo(NOTICE) < 0 && left.compareTo(validity.dividedBy(5)) < 0
                ? Finding.warning(CHECK, file + " expires at " + until, fix)
                : Finding.ok(CHECK, file + " is valid until " + until);
    }

    private static boolean isPublic(Path key) throws IOException {
        Path real = key.toRealPath();
        boolean open = has(real, PosixFilePermission.OTHERS_READ);
        for (Path each = real.getParent(); open && each != null; each = each.getParent()) {
            open = has(each, PosixFilePermission.OTHERS_EXECUTE);
        }
        return open;
    }

    private static boolean has(Path path, PosixFilePermission permission) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(path, PosixFileAttributeView.class);
        return view != null && view.readAttributes().permissions().contains(permission);
    }
}
