package io.rotamq.server.cluster.folder;

import io.rotamq.config.peers.Authorities;
import io.rotamq.config.peers.Authorities.Authority;
import io.rotamq.config.peers.ThisHost;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.address.Peer;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.CertificateAuthority.Usage;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues and renews the node's and the listeners' certificates. Their users, etcd included, notice
 * a replaced file by themselves. Thread-safe.
 */
public final class OwnCertificates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OwnCertificates.class);
    private static final Duration LONGEST_PERIOD = Duration.ofMinutes(1);

    private final Configuration configuration;
    private final Authorities authorities;
    private final InstantSource clock;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-certificates").factory());
    private volatile String problem = "";

    OwnCertificates(Configuration configuration, InstantSource clock) {
        this.configuration = configuration;
        this.authorities = configuration.authorities();
        this.clock = clock;
    }

    /** Returns once the certificates are usable; does nothing if no CA is configured. */
    public static OwnCertificates start(Configuration configuration) throws IOException {
        OwnCertificates own = new OwnCertificates(configuration, InstantSource.system());
        if (own.authorities.cluster() != null || own.authorities.clients() != null) {
            own.renew();
            long period =
                    Math.min(own.authorities.validity().toMillis() / 10, LONGEST_PERIOD.toMillis());
            var _ =
                    own.timer.scheduleWithFixedDelay(
                            own::tryRenew, period, period, TimeUnit.MILLISECONDS);
        }
        return own;
    }

    /** Why a certificate that is due cannot be renewed; empty if none is. */
    public String problem() {
        return problem;
    }

    private void tryRenew() {
        try {
            renew();
        } catch (IOException | RuntimeException e) { // would cancel the schedule
            report(String.valueOf(e.getMessage()));
        }
    }

    /** Fails only if a certificate can be neither renewed nor kept. */
    synchronized void renew() throws IOException {
        ClusterSettings cluster = configuration.cluster();
        String name = cluster.node().isEmpty() ? "rotamq" : cluster.node();
        String failure = "";
        if (authorities.cluster() != null && cluster.enabled()) {
            failure = renew(authorities.cluster(), name, Usage.CLIENT_AND_SERVER, hosts(List.of()));
        }
        if (authorities.clients() != null) {
            String next =
                    renew(authorities.clients(), name, Usage.SERVER, hosts(authorities.hosts()));
            failure = failure.isEmpty() ? next : failure;
        }
        report(failure);
    }

    private void report(String failure) {
        if (!failure.isEmpty() && !failure.equals(problem)) {
            LOG.error("{}", failure);
        }
        problem = failure;
    }

    /** Returns why the present certificate had to be kept, or nothing. */
    private String renew(Authority authority, String name, Usage usage, Set<String> hosts)
            throws IOException {
        Instant now = clock.instant();
        try {
            CertificateAuthority ca = authority.read();
            IssuedFile present = IssuedFile.read(authority.issued());
            IssuedFile.Dates dates =
                    present == null
                            ? IssuedFile.Dates.first(now)
                            : present.nextDates(now, authorities.validity(), ca);
            if (present == null
                    || !dates.equals(present.dates())
                    || !ca.isCurrent(present.chain(), usage, hosts, now)) {
                Instant end = dates.issued().plus(authorities.validity());
                CertificateAuthority.Issued issued =
                        ca.issue(name, usage, hosts, now, dates.start(), end);
                IssuedFile.write(
                        authority.issued(), dates, ca.chainPem(issued, now) + issued.keyPem());
                log(authority, issued.certificate(), hosts, ca.forbidden(hosts));
            }
            return "";
        } catch (IOException e) {
            String failure = "cannot issue " + authority.issued() + ": " + FileErrors.describe(e);
            IssuedFile present = IssuedFile.read(authority.issued());
            if (present == null || !present.end().isAfter(now)) {
                throw new IOException(failure, e);
            }
            return failure;
        }
    }

    private static void log(
            Authority authority,
            X509Certificate issued,
            Set<String> hosts,
            List<String> forbidden) {
        LOG.info(
                "Issued {}, valid until {} for {}",
                authority.issued(),
                issued.getNotAfter().toInstant(),
                hosts.stream()
                        .filter(host -> !forbidden.contains(host))
                        .collect(Collectors.joining(", ")));
        if (!forbidden.isEmpty()) {
            LOG.warn(
                    "{} is not valid for {}, which the name constraints in {} forbid",
                    authority.issued(),
                    String.join(", ", forbidden),
                    authority.certificate());
        }
    }

    /** Every name by which this node may be reached. */
    private Set<String> hosts(List<String> further) {
        ClusterSettings cluster = configuration.cluster();
        ThisHost host = ThisHost.read();
        Stream<String> configured =
                Stream.of(cluster.link().advertise(), cluster.replication().advertise())
                        .map(address ->
                                address.replaceFirst(":\\d+$", "").replaceAll("[\\[\\]]", ""));
        Stream<String> own =
                Stream.of(
                                cluster.peers().find(cluster.node()).map(Peer::host).stream(),
                                configured,
                                Stream.of(
                                        cluster.link().host(),
                                        host.name(),
                                        "localhost",
                                        "127.0.0.1"),
                                host.addresses().stream()
                                        .filter(address -> !address.isLinkLocalAddress())
                                        .map(address ->
                                                address.getHostAddress().replaceFirst("%.*", "")))
                        .flatMap(names -> names)
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .filter(Peer::isHost);
        return Stream.concat(own, further.stream())
                .map(OwnCertificates::canonical)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String canonical(String host) {
        try {
            return InetAddress.ofLiteral(host).getHostAddress();
        } catch (IllegalArgumentException hostName) {
            return host;
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
    }
}
