package io.rotamq.formats.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes private keys in PKCS#8, PKCS#1 or SEC1, in PEM or DER. */
final class PrivateKeys {
    private static final List<String> ALGORITHMS =
            List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");
    private static final String PKCS8 = "PRIVATE KEY";
    private static final String PKCS1 = "RSA PRIVATE KEY";
    private static final String SEC1 = "EC PRIVATE KEY";
    private static final String ENCRYPTED = "ENCRYPTED PRIVATE KEY";
    private static final byte DER_SEQUENCE = 0x30;

    private PrivateKeys() {}

    /** The first key of a file. */
    static PrivateKey decode(Path file, byte[] content, @Nullable String password)
            throws IOException {
        List<PemBlock> blocks = PemBlock.endingIn(PKCS8, content);
        return blocks.isEmpty()
                ? fromDer(file, content, password)
                : decode(file, blocks.getFirst(), password);
    }

    /** Every key of a file, at least one. None may be encrypted. */
    static List<PrivateKey> decodeAll(Path file, byte[] content) throws IOException {
        List<PrivateKey> keys = new ArrayList<>();
        for (PemBlock block : PemBlock.endingIn(PKCS8, content)) {
            keys.add(decode(file, block, null));
        }
        return keys.isEmpty() ? List.of(fromDer(file, content, null)) : keys;
    }

    private static PrivateKey decode(Path file, PemBlock block, @Nullable String password)
            throws IOException {
        if (block.label().equals(ENCRYPTED) || block.encryption() != null) {
            return decrypt(file, block, password);
        }
        try {
            return key(block.label(), block.content());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    file + ": the key is not PKCS#8, PKCS#1 or SEC1, or is damaged", e);
        } catch (InvalidKeySpecException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private static PrivateKey fromDer(Path file, byte[] content, @Nullable String password)
            throws IOException {
        for (String label : List.of(PKCS8, PKCS1, SEC1)) {
            try {
                return key(label, content);
            } catch (IllegalArgumentException | InvalidKeySpecException notThisOne) {
                // DER has no label, so try the next one.
            }
        }
        if (password != null && content.length > 0 && content[0] == DER_SEQUENCE) {
            return decrypt(
                    file,
                    new PemBlock(ENCRYPTED, Base64.getEncoder().encodeToString(content)),
                    password);
        }
        throw new IOException(file + ": no private key in it");
    }

    private static PrivateKey decrypt(Path file, PemBlock block, @Nullable String password)
            throws IOException {
        if (password == null) {
            throw new IOException(file + ": the key is encrypted and no password is configured");
        }
        String traditional = block.encryption();
        try {
            return traditional == null
                    ? key(PKCS8, KeyDecryption.pkcs8(block.content(), password))
                    : key(
                            block.label(),
                            KeyDecryption.traditional(block.content(), traditional, password));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(
                    "%s: the key's encryption is not supported (%s); convert it with openssl pkcs8 -topk8"
                            .formatted(file, e.getMessage()),
                    e);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new IOException(file + ": the key cannot be decrypted with this password", e);
        }
    }

    private static PrivateKey key(String label, byte[] der) throws InvalidKeySpecException {
        PKCS8EncodedKeySpec spec =
                switch (label) {
                    case PKCS8 -> new PKCS8EncodedKeySpec(der);
                    case PKCS1 -> Pkcs8.fromPkcs1(der);
                    case SEC1 -> Pkcs8.fromSec1(der);
                    default -> throw new IllegalArgumentException(label);
                };
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (GeneralSecurityException notThisOne) {
                // The key's algorithm is not known in advance, so try the next one.
            }
        }
        throw new InvalidKeySpecException(
                "neither an RSA key, an EC key on a named curve nor an EdDSA key, or damaged");
    }

    /** Whether the two belong together. */
    static boolean isPair(PrivateKey key, PublicKey certified) {
        if (key instanceof RSAKey rsa) {
            return certified instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
        }
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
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
