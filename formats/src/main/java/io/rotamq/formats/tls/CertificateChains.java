package io.rotamq.formats.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the issuers of a certificate among others. It follows signatures, and validates nothing.
 */
public final class CertificateChains {
    private CertificateChains() {}

    /** The certificate, its issuer, and so on. Of several issuers, the first candidate wins. */
    static List<X509Certificate> from(X509Certificate first, List<X509Certificate> candidates) {
        List<X509Certificate> chain = new ArrayList<>();
        for (Optional<X509Certificate> next = Optional.of(first); next.isPresent(); ) {
            chain.add(next.get());
            next =
                    candidates.stream()
                            .filter(each -> !chain.contains(each))
                            .filter(each -> hasSigned(each, chain.getLast()))
                            .findFirst();
        }
        return List.copyOf(chain);
    }

    public static boolean hasSigned(X509Certificate issuer, X509Certificate issued) {
        if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
            return false;
        }
        try {
            issued.verify(issuer.getPublicKey()); // the certificate remembers its last result
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }
}
