package io.rotamq.cluster.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/** Reads certificates and keys from PEM files. Exceptions name the file and its problem. */
public final class PemFiles {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END ");
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private PemFiles() {}

    /** A private key and its certificate chain. */
    public record Credentials(PrivateKey key, List<X509Certificate> chain) {}

    /** Reads a certificate chain and its PKCS#8, PKCS#1 or SEC1 key, and checks that they match. */
    public static Credentials credentials(Path certificate, Path key, @Nullable String password)
            throws IOException {
        PrivateKey privateKey = privateKey(key, password);
        X509Certificate[] chain = certificates(certificate);
        if (!isPair(privateKey, chain[0].getPublicKey())) {
            throw new IOException(
                    "the private key does not belong to the certificate: "
                            + key
                            + ", "
                            + certificate);
        }
        return new Credentials(privateKey, List.of(chain));
    }

    /** A digest of the files' content: modification times are coarse and survive copying. */
    public static byte[] fingerprint(@Nullable Path... files) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path file : files) {
                digest.update(contentOrEmpty(file));
            }
            return digest.digest();
        } catch (GeneralSecurityException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }

    private static byte[] contentOrEmpty(@Nullable Path file) {
        try {
            return file == null ? new byte[0] : read(file);
        } catch (IOException e) {
            return new byte[0]; // reported when the file is parsed
        }
    }

    /** The certificates of a file, at least one. */
    public static X509Certificate[] certificates(Path file) throws IOException {
        try {
            InputStream in = new ByteArrayInputStream(certificateBlocks(read(file)));
            X509Certificate[] found =
                    CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                            .map(X509Certificate.class::cast)
                            .toArray(X509Certificate[]::new);
            if (found.length == 0) {
                throw new IOException(file + ": no certificate in it");
            }
            return found;
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": not a PEM file of certificates", e);
        }
    }

    /** Skips all else in a PEM file, such as a key, a byte order mark or comments. */
    private static byte[] certificateBlocks(byte[] content) {
        String blocks =
                CERTIFICATE
                        .matcher(new String(content, StandardCharsets.ISO_8859_1))
                        .results()
                        .map(block -> block.group() + "\n")
                        .collect(Collectors.joining());
        return blocks.isEmpty() ? content : blocks.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            String cause =
                    switch (e) {
                        case NoSuchFileException _ -> "no such file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> String.valueOf(e.getMessage());
                    };
            throw new IOException(file + ": cannot be read: " + cause);
        }
    }

    /** The first private key of a file. */
    private static PrivateKey privateKey(Path file, @Nullable String password) throws IOException {
        String text = new String(read(file), StandardCharsets.ISO_8859_1);
        Matcher pem = KEY.matcher(text);
        if (!pem.find()) {
            throw new IOException(
                    text.contains("Proc-Type: 4,ENCRYPTED")
                            ? file
                                    + ": the key has legacy PEM encryption; convert it with openssl"
                                    + " pkcs8 -topk8"
                            : file + ": no private key in it");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(pem.group(2));
            return switch (pem.group(1).strip()) {
                case "" -> key(file, new PKCS8EncodedKeySpec(der));
                case "ENCRYPTED" -> key(file, decrypt(file, der, password));
                case "RSA" -> key(file, Pkcs8.fromPkcs1(der));
                case "EC" -> key(file, Pkcs8.fromSec1(der));
                default -> throw new IllegalArgumentException(pem.group(1) + "PRIVATE KEY");
            };
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + ": the key is not PKCS#8, PKCS#1 or SEC1, or is damaged", e);
        }
    }

    private static PKCS8EncodedKeySpec decrypt(Path file, byte[] der, @Nullable String password)
            throws IOException {
        if (password == null) {
            throw new IOException(file + ": the key is encrypted and no password is configured");
        }
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
            // PBES2 is a family; the parameters' text is the name of the member.
            String algorithm =
                    info.getAlgName().equals("PBES2")
                            ? info.getAlgParameters().toString()
                            : info.getAlgName();
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm)
                            .generateSecret(new PBEKeySpec(password.toCharArray())),
                    info.getAlgParameters());
            return info.getKeySpec(cipher);
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException(file + ": the key cannot be decrypted with this password", e);
        }
    }

    private static PrivateKey key(Path file, PKCS8EncodedKeySpec spec) throws IOException {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (GeneralSecurityException notThisOne) {
                // The key's algorithm is not known in advance, so try the next one.
            }
        }
        throw new IOException(file + ": neither an RSA, an EC nor an EdDSA key, or damaged");
    }

    /** Detects a rotation in which only one of the two files has been replaced yet. */
    private static boolean isPair(PrivateKey key, PublicKey certified) {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> "EdDSA";
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            byte[] text = {1};
            signature.initSign(key);
            signature.update(text);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(text);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false; // keys of different algorithms
        }
    }
}
