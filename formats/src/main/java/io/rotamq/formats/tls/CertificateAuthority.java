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
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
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

/** A CA that issues certificates for new P-256 keys. Immutable. */
public final class CertificateAuthority {
    /** Certificates start earlier than they are issued, for peers whose clocks are behind. */
    public static final Duration BACKDATING = Duration.ofDays(30);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** A renewed CA keeps its name and its key, and the file may still hold its old certificate. */
    private static final Comparator<X509Certificate> LONGEST_FIRST =
            Comparator.comparing(X509Certificate::getNotAfter).reversed();

    private final Issued own;

    /** All of its file: itself, its issuers, and the other CA of a replacement. */
    private final List<X509Certificate> bundle;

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
            return pem(List.of(certificate));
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

    private CertificateAuthority(Issued own, List<X509Certificate> bundle) {
        this.own = own;
        this.bundle = bundle;
    }

    /** A new root, which cannot have intermediate CAs. */
    public static CertificateAuthority create(String name, Instant now, Duration validity) {
        try {
            KeyPair keys = newKeys();
            X509v3CertificateBuilder builder =
                    builder(
                                    subject(name),
                                    name,
                                    keys.getPublic(),
                                    now.minus(BACKDATING),
                                    now.plus(validity))
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            X509Certificate root = sign(builder, keys.getPrivate());
            return new CertificateAuthority(new Issued(root, keys.getPrivate()), List.of(root));
        } catch (GeneralSecurityException | IOException | OperatorCreationException impossible) {
            throw new IllegalStateException(impossible); // every Java platform has P-256
        }
    }

    /** The first of {@link #readAll}. */
    public static CertificateAuthority read(Path certificates, Path key) throws IOException {
        return readAll(certificates, key).getFirst();
    }

    /**
     * One CA for each key that has a certificate, in the order of the keys; at least one. While a
     * CA is being replaced, the files hold the old one and the new one.
     */
    public static List<CertificateAuthority> readAll(Path certificates, Path keys)
            throws IOException {
        List<PrivateKey> all = PemReader.keys(keys);
        List<X509Certificate> bundle = List.of(PemReader.certificates(certificates));
        List<CertificateAuthority> found = new ArrayList<>();
        for (PrivateKey key : all) {
            bundle.stream()
                    .filter(each -> PrivateKeys.isPair(key, each.getPublicKey()))
                    .min(LONGEST_FIRST)
                    .map(each -> new CertificateAuthority(new Issued(each, key), bundle))
                    .ifPresent(found::add);
        }
        if (found.isEmpty()) {
            throw PemReader.mismatch(certificates, keys);
        }
        if (found.stream().anyMatch(each -> each.own.certificate().getBasicConstraints() < 0)) {
            throw new IOException(certificates + ": not the certificate of a CA");
        }
        return List.copyOf(found);
    }

    /** The CA's own certificate and key. */
    public Issued own() {
        return own;
    }

    /** Every certificate of the CA's file, which is what a client should trust. */
    public String bundlePem() {
        return pem(bundle);
    }

    /** The certificate with the intermediates that its owner must present along with it. */
    public String chainPem(Issued issued, Instant now) {
        return pem(chain(issued.certificate(), now));
    }

    /** Roots are left out: a peer must have its own copy, and small devices have small buffers. */
    private List<X509Certificate> chain(X509Certificate issued, Instant now) {
        return CertificateChains.from(
                issued,
                bundle.stream()
                        .filter(each -> !CertificateChains.hasSigned(each, each))
                        .filter(each -> each.getNotAfter().toInstant().isAfter(now))
                        .sorted(LONGEST_FIRST)
                        .toList());
    }

    /** Whether this CA has signed that chain, and a new one would add no name or intermediate. */
    public boolean isCurrent(
            List<X509Certificate> chain, Usage usage, Collection<String> hosts, Instant now)
            throws IOException {
        X509Certificate issued = chain.getFirst();
        return CertificateChains.hasSigned(own.certificate(), issued)
                && chain.equals(chain(issued, now))
                && AlternativeNames.of(issued).containsAll(names(usage, hosts));
    }

    /** The hosts that {@link #issue} leaves out, because name constraints forbid them. */
    public List<String> forbidden(Collection<String> hosts) throws IOException {
        AlternativeNames names = alternativeNames();
        return hosts.stream().filter(host -> !names.permits(host)).toList();
    }

    private List<GeneralName> names(Usage usage, Collection<String> hosts) throws IOException {
        return alternativeNames().choose(hosts, usage == Usage.SERVER);
    }

    private AlternativeNames alternativeNames() throws IOException {
        return new AlternativeNames(
                CertificateChains.from(
                        own.certificate(), bundle.stream().sorted(LONGEST_FIRST).toList()));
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
        return issue(name, usage, hosts, now, now.minus(BACKDATING), now.plus(validity));
    }

    /** The same, for the time from {@code start} to {@code until}. */
    public Issued issue(
            String name,
            Usage usage,
            Collection<String> hosts,
            Instant now,
            Instant start,
            Instant until)
            throws IOException {
        X509Certificate ca = own.certificate();
        Instant limit = ca.getNotAfter().toInstant();
        if (!now.isBefore(limit)) {
            throw new IOException("the CA " + own + " expired at " + limit);
        }
        try {
            KeyPair keys = newKeys();
            X500Name issuer = X500Name.getInstance(ca.getSubjectX500Principal().getEncoded());
            Instant end = Collections.min(List.of(until, limit));
            X509v3CertificateBuilder builder =
                    builder(issuer, name, keys.getPublic(), start, end)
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
            GeneralName[] names = names(usage, hosts).toArray(GeneralName[]::new);
            if (names.length > 0) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names));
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
            X500Name issuer, String name, PublicKey key, Instant start, Instant end)
            throws GeneralSecurityException, IOException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(127, RANDOM).setBit(126),
                        Date.from(start),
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

    private static String pem(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate each : certificates) {
                text.append(pem("CERTIFICATE", each.getEncoded()));
            }
        } catch (GeneralSecurityException impossible) { // it was decoded from these bytes
            throw new IllegalStateException(impossible);
        }
        return text.toString();
    }

    private static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(content);
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(label, body);
    }
}
