package io.rotamq.core.connection.access;

import java.math.BigInteger;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The names in a verified client certificate.
 *
 * @param subject as OpenSSL prints it with {@code -nameopt RFC2253}
 * @param dnsName the first subject alternative name of that type, as is {@code uri}
 * @param chain the certificate, then its issuers, sent or configured; empty if a proxy verified it
 * @param validUntil when the first certificate of the chain expires, in milliseconds since the
 *     epoch: 0 once its CA is no longer trusted, and {@link Long#MAX_VALUE} if a proxy verified it
 * @param base64 the certificate in DER, as between the lines of a PEM file; empty if a proxy
 *     verified it
 */
public record PeerCertificate(
        @Nullable String commonName,
        @Nullable String subject,
        @Nullable String dnsName,
        @Nullable String uri,
        List<Serial> chain,
        LongSupplier validUntil,
        Supplier<String> base64) {
    /** Identifies a certificate in a revocation list; the issuer's name is in canonical form. */
    public record Serial(String issuer, BigInteger number) {}
}
