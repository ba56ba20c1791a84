package io.rotamq.server.listener.tls;

import io.rotamq.formats.tls.DistinguishedNames;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * The certificate of a file whose end will make connections fail.
 *
 * @param name what the node uses it for; the label of its metric
 */
public record CertificateInUse(String name, Path file, X509Certificate certificate) {
    String subject() {
        return DistinguishedNames.rfc2253(certificate.getSubjectX500Principal());
    }

    Instant start() {
        return certificate.getNotBefore().toInstant();
    }

    Instant end() {
        return certificate.getNotAfter().toInstant();
    }
}
