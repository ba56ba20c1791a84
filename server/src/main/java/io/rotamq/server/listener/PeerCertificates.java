package io.rotamq.server.listener;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxySSLTLV;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.AttributeKey;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.formats.tls.DistinguishedNames;
import io.rotamq.server.listener.tls.ClientAuthorities;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the names of a verified client certificate, from the handshake or from a proxy. */
final class PeerCertificates {
    static final AttributeKey<ClientAuthorities> AUTHORITIES =
            AttributeKey.valueOf(PeerCertificates.class, "authorities");

    // The tags of GeneralName (RFC 5280).
    private static final int DNS_NAME = 2;
    private static final int URI = 6;

    private PeerCertificates() {}

    static PeerCertificate of(Certificate[] chain, ClientAuthorities authorities) {
        List<X509Certificate> presented =
                Stream.of(chain).map(X509Certificate.class::cast).toList();
        X509Certificate own = presented.getFirst();
        // A client need not send an intermediate CA that the broker has, and that may be revoked.
        Stream<X509Certificate> intermediates =
                authorities.path(presented).stream()
                        .filter(each -> !ClientAuthorities.isSelfIssued(each));
        return new PeerCertificate(
                DistinguishedNames.commonName(own.getSubjectX500Principal()),
                DistinguishedNames.rfc2253(own.getSubjectX500Principal()),
                alternativeName(own, DNS_NAME),
                alternativeName(own, URI),
                Stream.concat(presented.stream(), intermediates)
                        .distinct()
                        .map(PeerCertificates::serial)
                        .toList(),
                () -> authorities.validUntil(presented),
                () -> base64(own));
    }

    private static String base64(X509Certificate certificate) {
        try {
            return Base64.getEncoder().encodeToString(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a received certificate has an encoding", e);
        }
    }

    /** Null unless the proxy was shown a certificate and verified it. */
    static @Nullable PeerCertificate of(HAProxyMessage header) {
        for (HAProxyTLV extension : header.tlvs()) {
            if (extension instanceof HAProxySSLTLV tls
                    && tls.isPP2ClientSSL()
                    && (tls.isPP2ClientCertConn() || tls.isPP2ClientCertSess())
                    && tls.verify() == 0) {
                return new PeerCertificate(
                        commonName(tls),
                        null,
                        null,
                        null,
                        List.of(),
                        () -> Long.MAX_VALUE,
                        () -> "");
            }
        }
        return null;
    }

    private static @Nullable String commonName(HAProxySSLTLV tls) {
        for (HAProxyTLV part : tls.encapsulatedTLVs()) {
            if (part.type() == HAProxyTLV.Type.PP2_TYPE_SSL_CN
                    && ByteBufUtil.isText(part.content(), StandardCharsets.UTF_8)) {
                return part.content().toString(StandardCharsets.UTF_8);
            }
        }
        return null;
    }

    private static PeerCertificate.Serial serial(X509Certificate certificate) {
        // Interned, because a fleet has few issuers.
        String issuer = certificate.getIssuerX500Principal().getName(X500Principal.CANONICAL);
        return new PeerCertificate.Serial(issuer.intern(), certificate.getSerialNumber());
    }

    private static @Nullable String alternativeName(X509Certificate certificate, int tag) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? null
                    : names.stream()
                            .filter(name -> name.getFirst().equals(tag))
                            .map(name -> String.valueOf(name.get(1)))
                            .findFirst()
                            .orElse(null);
        } catch (CertificateParsingException unreadable) {
            return null;
        }
    }
}
