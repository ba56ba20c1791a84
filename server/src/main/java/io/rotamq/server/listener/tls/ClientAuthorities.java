package io.rotamq.server.listener.tls;

import io.rotamq.formats.tls.CertificateChains;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The CA certificates of {@code tls.client-ca}, as they are now. A handshake checks a client's
 * chain once, not when the session is resumed, and never the dates of a CA that is configured; this
 * finds the chain again, for the checks at login and after a reload. Thread-safe.
 */
public final class ClientAuthorities {
    private volatile List<X509Certificate> trusted = List.of();

    public List<X509Certificate> trusted() {
        return trusted;
    }

    /** True if that is a change. */
    public boolean replace(List<X509Certificate> next) {
        List<X509Certificate> previous = trusted;
        trusted = List.copyOf(next);
        return !previous.equals(next);
    }

    /**
     * When the first certificate of the path expires, in milliseconds since the epoch; 0 if there
     * is no path.
     */
    public long validUntil(List<X509Certificate> presented) {
        return path(presented).stream().mapToLong(ClientAuthorities::expiry).min().orElse(0);
    }

    /**
     * The client's certificate and its issuers, sent or configured, up to the last configured one;
     * empty if no configured CA vouches for it. Other certificates that it sent, such as an expired
     * cross-certificate, are left out.
     */
    public List<X509Certificate> path(List<X509Certificate> presented) {
        return new Search(trusted, presented, new HashSet<>()).from(presented.getFirst());
    }

    /** Visits each certificate once, since a client may send certificates that sign each other. */
    private record Search(
            List<X509Certificate> trusted,
            List<X509Certificate> presented,
            Set<X509Certificate> visited) {
        List<X509Certificate> from(X509Certificate certificate) {
            if (!visited.add(certificate)) {
                return List.of();
            }
            List<X509Certificate> path = new ArrayList<>(List.of(certificate));
            boolean configured = trusted.contains(certificate);
            if (configured && isSelfIssued(certificate)) {
                return List.copyOf(path);
            }
            for (X509Certificate issuer : issuers(certificate)) {
                if (path.addAll(from(issuer))) {
                    return List.copyOf(path);
                }
            }
            return configured ? List.copyOf(path) : List.of();
        }

        /** The one that lasts longest first: a renewed CA keeps its name and its key. */
        private List<X509Certificate> issuers(X509Certificate issued) {
            Stream<X509Certificate> sent =
                    presented.stream().filter(each -> each.getBasicConstraints() >= 0);
            return Stream.concat(trusted.stream(), sent)
                    .filter(each -> CertificateChains.hasSigned(each, issued))
                    .sorted(Comparator.comparingLong(ClientAuthorities::expiry).reversed())
                    .toList();
        }
    }

    public static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static long expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().toEpochMilli();
    }
}
