package io.rotamq.server.net;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxySSLTLV;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.AttributeKey;
import io.rotamq.core.client.PeerCertificate;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reads the names of a verified client certificate, from the handshake or from a proxy. */
final class PeerCertificates {
    /** The certificates of {@code tls.client-ca} that a handshake trusts. */
    static final AttributeKey<List<X509Certificate>> AUTHORITIES =
            AttributeKey.valueOf(PeerCertificates.class, "authorities");

    // The tags of GeneralName (RFC 5280).
    private static final int DNS_NAME = 2;
    private static final int URI = 6;

    /** Attributes that the JDK would print as a number and hexadecimal digits. */
    private static final Map<String, String> KEYWORDS =
            Map.of(
                    "1.2.840.113549.1.9.1", "emailAddress",
                    "2.5.4.4", "SN",
                    "2.5.4.5", "serialNumber",
                    "2.5.4.9", "street",
                    "2.5.4.12", "title",
                    "2.5.4.17", "postalCode",
                    "2.5.4.42", "GN",
                    "2.5.4.46", "dnQualifier");

    private PeerCertificates() {}

    static PeerCertificate of(Certificate[] chain, List<X509Certificate> authorities) {
        X509Certificate own = (X509Certificate) chain[0];
        String subject = own.getSubjectX500Principal().getName(X500Principal.RFC2253, KEYWORDS);
        return new PeerCertificate(
                commonName(subject),
                subject,
                alternativeName(own, DNS_NAME),
                alternativeName(own, URI),
                withIssuers(chain, authorities).stream().map(PeerCertificates::serial).toList());
    }

    /** A client need not send an intermediate CA that the broker has, and that may be revoked. */
    private static List<X509Certificate> withIssuers(
            Certificate[] presented, List<X509Certificate> authorities) {
        List<X509Certificate> chain = new ArrayList<>();
        Stream.of(presented).forEach(each -> chain.add((X509Certificate) each));
        for (int i = 0; i < chain.size(); i++) {
            for (X509Certificate authority : authorities) {
                if (isIntermediateOf(authority, chain.get(i)) && !chain.contains(authority)) {
                    chain.add(authority);
                }
            }
        }
        return chain;
    }

    private static boolean isIntermediateOf(X509Certificate authority, X509Certificate issued) {
        X500Principal name = authority.getSubjectX500Principal();
        if (!name.equals(issued.getIssuerX500Principal())
                || name.equals(authority.getIssuerX500Principal())) {
            return false;
        }
        try {
            issued.verify(authority.getPublicKey()); // a CA with a new key may keep its name
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    /** Null unless the proxy was shown a certificate and verified it. */
    static @Nullable PeerCertificate of(HAProxyMessage header) {
        for (HAProxyTLV extension : header.tlvs()) {
            if (extension instanceof HAProxySSLTLV tls
                    && tls.isPP2ClientSSL()
                    && (tls.isPP2ClientCertConn() || tls.isPP2ClientCertSess())
                    && tls.verify() == 0) {
                return new PeerCertificate(commonName(tls), null, null, null, List.of());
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

    /** Of several, the first in the certificate, as in OpenSSL. */
    private static @Nullable String commonName(String subject) {
        try {
            for (Rdn part : new LdapName(subject).getRdns()) {
                Attribute name = part.toAttributes().get("CN");
                if (name != null) {
                    return name.get() instanceof String text ? text : null;
                }
            }
            return null;
        } catch (NamingException unreadable) {
            return null;
        }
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
