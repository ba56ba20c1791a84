package io.rotamq.formats.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A CA that issues certificates for new P-256 keys. Immutable. */
public final class CertificateAuthority {
    /** Certificates start earlier than they are issued, for peers whose clocks are behind. */
    public static final Duration BACKDATING = Duration.ofDays(30);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Issued own;

    /** The side of a TLS connection on which a certificate is valid. */
    public enum Usage {
        CLIENT,
        SERVER,
        CLIENT_AND_SERVER;

        private KeyPurposeId[] purposes() {
            return switch (this) {
                case CLIENT -> new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
                case SERVER -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
                case CLIENT_AND_SERVER ->
                        new KeyPurposeId[] {
                            KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth
                        };
            };
        }
    }

    /** A certificate and its private key. */
    public record Issued(X509Certificate certificate, PrivateKey key) {
        public String certificatePem() {
            try {
                return pem("CERTIFICATE", certificate.getEncoded());
            } catch (GeneralSecurityException impossible) { // it was decoded from these bytes
                throw new IllegalStateException(impossible);
            }
        }

        /** Unencrypted PKCS#8. */
        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        /** Omits the key, because records are logged. */
        @Override
        public String toString() {
            return certificate.getSubjectX500Principal().getName();
        }
    }

    private CertificateAuthority(Issued own) {
        this.own = own;
    }

    /** A new root, which cannot have intermediate CAs. */
    public static CertificateAuthority create(String name, Instant now, Duration validity) {
        try {
            KeyPair keys = newKeys();
            X509v3CertificateBuilder builder =
                    builder(subject(name), name, keys.getPublic(), now, now.plus(validity))
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(
                    new Issued(sign(builder, keys.getPrivate()), keys.getPrivate()));
        } catch (GeneralSecurityException | IOException | OperatorCreationException impossible) {
            throw new IllegalStateException(impossible); // every Java platform has P-256
        }
    }

    /** The CA of that key. The file of certificates may hold other CAs too, as in a rotation. */
    public static CertificateAuthority read(Path certificates, Path key) throws IOException {
        PemReader.Credentials read = PemReader.credentials(certificates, key, null);
        X509Certificate certificate = read.chain().getFirst();
        if (certificate.getBasicConstraints() < 0) {
            throw new IOException(certificates + ": not the certificate of a CA");
        }
        return new CertificateAuthority(new Issued(certificate, read.key()));
    }

    /** The CA's own certificate and key. */
    public Issued own() {
        return own;
    }

    /**
     * Issues a certificate, which expires with the CA at the latest.
     *
     * @param name the common name
     * @param hosts the host names and IP addresses for which a server is valid
     * @throws IOException if the CA has expired or cannot sign
     */
    public Issued issue(
            String name, Usage usage, Collection<String> hosts, Instant now, Duration validity)
            throws IOException {
        X509Certificate ca = own.certificate();
        Instant limit = ca.getNotAfter().toInstant();
        if (!now.isBefore(limit)) {
            throw new IOException("the CA " + own + " expired at " + limit);
        }
        try {
            KeyPair keys = newKeys();
            X500Name issuer = X500Name.getInstance(ca.getSubjectX500Principal().getEncoded());
            Instant end = Collections.min(List.of(now.plus(validity), limit));
            X509v3CertificateBuilder builder =
                    builder(issuer, name, keys.getPublic(), now, end)
                            .addExtension(
                                    Extension.basicConstraints, true, new BasicConstraints(false))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(KeyUsage.digitalSignature))
                            .addExtension(
                                    Extension.extendedKeyUsage,
                                    false,
                                    new ExtendedKeyUsage(usage.purposes()));
            identifyIssuer(builder, ca);
            if (!hosts.isEmpty()) {
                builder.addExtension(Extension.subjectAlternativeName, false, names(hosts));
            }
            return new Issued(sign(builder, own.key()), keys.getPrivate());
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("the CA " + own + " cannot sign: " + e.getMessage(), e);
        }
    }

    private static void identifyIssuer(X509v3CertificateBuilder builder, X509Certificate ca)
            throws IOException {
        byte[] extension = ca.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        if (extension != null) {
            byte[] id =
                    SubjectKeyIdentifier.getInstance(
                                    JcaX509ExtensionUtils.parseExtensionValue(extension))
                            .getKeyIdentifier();
            builder.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(id));
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, String name, PublicKey key, Instant now, Instant end)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(127, RANDOM).setBit(126),
                        Date.from(now.minus(BACKDATING)),
                        Date.from(end),
                        subject(name),
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    /** As a value, since text that begins with # or a backslash would be decoded. */
    private static X500Name subject(String name) {
        return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(name)).build();
    }

    private static GeneralNames names(Collection<String> hosts) {
        return new GeneralNames(
                hosts.stream()
                        .map(
                                host ->
                                        new GeneralName(
                                                IPAddress.isValid(host)
                                                        ? GeneralName.iPAddress
                                                        : GeneralName.dNSName,
                                                host))
                        .toArray(GeneralName[]::new));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default ->
                            throw new GeneralSecurityException(
                                    "its key is " + key.getAlgorithm() + ", not EC or RSA");
                };
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(content);
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, body);
    }
}
