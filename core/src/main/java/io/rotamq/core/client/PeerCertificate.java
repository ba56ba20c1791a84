package io.rotamq.core.client;

import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names in a verified client certificate.
 *
 * @param subject as OpenSSL prints it with {@code -nameopt RFC2253}
 * @param dnsName the first subject alternative name of that type, as is {@code uri}
 * @param chain the certificate, then its issuers, sent or configured; empty if a proxy verified it
 */
public record PeerCertificate(
        @Nullable String commonName,
        @Nullable String subject,
        @Nullable String dnsName,
        @Nullable String uri,
        List<Serial> chain) {
    /** Identifies a certificate in a revocation list; the issuer's name is in canonical form. */
    public record Serial(String issuer, BigInteger number) {}
}
