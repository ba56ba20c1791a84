package io.rotamq.server.listener.tls;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.config.settings.Configuration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports the end of every certificate that this node reads. Thread-safe. */
public final class NodeCertificates implements MetricsSource {
    /** As in the shipped alert. */
    private static final Duration NOTICE = Duration.ofDays(14);

    /** Every open dashboard asks, and a bridge may trust a directory of many CAs. */
    private static final Duration REREAD = Duration.ofSeconds(5);

    private final Configuration started;
    private Configuration reloaded;
    private @Nullable List<CertificateInUse> known;
    private long readNanos;

    /**
     * One certificate, as the API reports it.
     *
     * @param problem null unless it needs attention
     */
    public record Status(String name, String file, String expiresAt, @Nullable Problem problem) {}

    /** What {@code rotamq status} and the dashboard show. */
    public record Problem(String text, String fix) {}

    public NodeCertificates(Configuration configuration) {
        started = configuration;
        reloaded = configuration;
    }

    public synchronized void reload(Configuration next) {
        reloaded = next;
        known = null;
    }

    private synchronized List<CertificateInUse> certificates() {
        if (known == null || System.nanoTime() - readNanos > REREAD.toNanos()) {
            known = CertificateFiles.read(started, reloaded, Instant.now());
            readNanos = System.nanoTime();
        }
        return known;
    }

    @Override
    public void collect(MetricsSink sink) {
        for (CertificateInUse each : certificates()) {
            sink.with("certificate", each.name())
                    .gauge(
                            "rotamq_certificate_expiry_timestamp_seconds",
                            "When a certificate expires, in seconds since the epoch",
                            each.end().getEpochSecond());
        }
    }

    public List<Status> status(Instant now) {
        return certificates().stream()
                .map(each ->
                        new Status(
                                each.name(),
                                each.file().toString(),
                                each.end().toString(),
                                problem(each, now)))
                .toList();
    }

    /** Names the file and not its use, so that a file with several uses is one problem. */
    private @Nullable Problem problem(CertificateInUse each, Instant now) {
        boolean own = started.authorities().issues(each.file());
        String which = "The certificate %s in %s".formatted(each.subject(), each.file());
        if (now.isBefore(each.start())) {
            return new Problem(
                    which + " is valid only from " + each.start(),
                    "Correct this node's clock. If it is right, "
                            + (own ? "delete the file: the node issues another." : "replace it."));
        }
        Duration fifth = started.authorities().validity().dividedBy(5);
        Duration notice = own && fifth.compareTo(NOTICE) < 0 ? fifth : NOTICE;
        if (now.plus(notice).isBefore(each.end())) {
            return null;
        }
        return new Problem(
                which + (now.isAfter(each.end()) ? " expired at " : " expires at ") + each.end(),
                own
                        ? "The node cannot renew it. See its log, and check the CA and its key."
                        : "Replace it in that file, or remove it if nothing uses it any more.");
    }
}
