package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A self-signed certificate for 127.0.0.1 and localhost, and its key, as PEM files. */
public record Pem(Path certificate, Path key) {
    public static Pem make(Path directory, String name) {
        return make(directory, name, "ec", "-pkeyopt", "ec_paramgen_curve:P-256");
    }

    public static Pem rsa(Path directory, String name) {
        return make(directory, name, "rsa:2048");
    }

    private static Pem make(Path directory, String name, String... algorithm) {
        Pem pem = new Pem(directory.resolve(name + ".pem"), directory.resolve(name + "-key.pem"));
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes"));
        command.addAll(List.of("-subj", "/CN=" + name, "-days", "30"));
        command.addAll(List.of("-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost"));
        command.addAll(List.of("-out", pem.certificate.toString(), "-keyout", pem.key.toString()));
        command.add("-newkey");
        command.addAll(List.of(algorithm));
        try {
            Process openssl = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output =
                    new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(openssl.onExit().join().exitValue()).as(output).isZero();
            return pem;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public X509Certificate readCertificate() throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(certificate)) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    public PrivateKey readKey() throws IOException, GeneralSecurityException {
        String base64 = Files.readString(key).replaceAll("-----.*-----", "");
        return KeyFactory.getInstance(readCertificate().getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
    }
}
