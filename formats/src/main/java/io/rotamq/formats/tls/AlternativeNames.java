package io.rotamq.formats.tls;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the subject alternative names of a server's certificate. One name outside its CAs' name
 * constraints would make the whole certificate invalid, so such names are left out.
 */
final class AlternativeNames {
    private final PKIXNameConstraintValidator constraints = new PKIXNameConstraintValidator();

    AlternativeNames(List<X509Certificate> authorities) throws IOException {
        for (X509Certificate authority : authorities) {
            NameConstraints own =
                    NameConstraints.getInstance(extension(authority, Extension.nameConstraints));
            if (own == null) {
                continue;
            }
            if (own.getPermittedSubtrees() != null) {
                constraints.intersectPermittedSubtree(own.getPermittedSubtrees());
            }
            Stream.of(Objects.requireNonNullElse(own.getExcludedSubtrees(), new GeneralSubtree[0]))
                    .forEach(constraints::addExcludedSubtree);
        }
    }

    /** Those that a certificate has. */
    static List<GeneralName> of(X509Certificate certificate) throws IOException {
        GeneralNames names =
                GeneralNames.getInstance(extension(certificate, Extension.subjectAlternativeName));
        return names == null ? List.of() : List.of(names.getNames());
    }

    /**
     * The permitted names for those hosts.
     *
     * @param forDevices adds each IPv4 address as a DNS name too, the only kind that mbedTLS
     *     compares before 3.5. These come last, since a strict client stops at the first of them
     */
    List<GeneralName> choose(Collection<String> hosts, boolean forDevices) {
        List<String> permitted = hosts.stream().filter(this::permits).toList();
        return Stream.concat(
                        permitted.stream().map(AlternativeNames::name),
                        permitted.stream()
                                .filter(host -> forDevices && IPAddress.isValidIPv4(host))
                                .map(address -> new GeneralName(GeneralName.dNSName, address))
                                .filter(this::permits))
                .toList();
    }

    boolean permits(String host) {
        return permits(name(host));
    }

    private boolean permits(GeneralName name) {
        try {
            constraints.checkPermitted(name);
            constraints.checkExcluded(name);
            return true;
        } catch (NameConstraintValidatorException forbidden) {
            return false;
        }
    }

    private static GeneralName name(String host) {
        return new GeneralName(
                IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static @Nullable ASN1Primitive extension(
            X509Certificate certificate, ASN1ObjectIdentifier id) throws IOException {
        byte[] value = certificate.getExtensionValue(id.getId());
        return value == null ? null : JcaX509ExtensionUtils.parseExtensionValue(value);
    }
}
