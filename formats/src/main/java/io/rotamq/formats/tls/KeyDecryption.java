package io.rotamq.formats.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.crypto.generators.OpenSSLPBEParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.DefaultSecretKeySizeProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * Decrypts private keys. A class of its own, so that only an encrypted key loads Bouncy Castle's
 * provider, which is large. A {@link NoSuchAlgorithmException} names an unsupported cipher.
 */
final class KeyDecryption {
    private static final Provider PROVIDER = new BouncyCastleProvider();
    private static final Pattern WITH_KEY_SIZE =
            Pattern.compile("(AES|ARIA|CAMELLIA)-(128|192|256)-CBC");
    private static final int SALT_BYTES = 8;

    private KeyDecryption() {}

    /** Adds ARIA in CBC mode, which the default lacks. */
    private static final class KeySizes extends DefaultSecretKeySizeProvider {
        @Override
        public int getKeySize(ASN1ObjectIdentifier cipher) {
            return switch (cipher.getId()) {
                case "1.2.410.200046.1.1.2" -> 128;
                case "1.2.410.200046.1.1.7" -> 192;
                case "1.2.410.200046.1.1.12" -> 256;
                default -> super.getKeySize(cipher);
            };
        }
    }

    /** PBES1, PBES2 with PBKDF2 or scrypt, and the schemes of PKCS#12. The result is PKCS#8. */
    static byte[] pkcs8(byte[] encrypted, String password)
            throws GeneralSecurityException, IOException {
        try {
            return new PKCS8EncryptedPrivateKeyInfo(encrypted)
                    .decryptPrivateKeyInfo(
                            new JcePKCSPBEInputDecryptorProviderBuilder()
                                    .setProvider(PROVIDER)
                                    .setKeySizeProvider(new KeySizes())
                                    .build(password.toCharArray()))
                    .getEncoded();
        } catch (PKCSException e) {
            throw e.getCause() instanceof OperatorCreationException unknown
                    ? new NoSuchAlgorithmException(unknown.getMessage(), e)
                    : new GeneralSecurityException(e);
        }
    }

    /** OpenSSL's traditional encryption, as {@link PemBlock#encryption} describes it. */
    static byte[] traditional(byte[] encrypted, String encryption, String password)
            throws GeneralSecurityException {
        String[] parts = encryption.split(", *", 2);
        Matcher name = WITH_KEY_SIZE.matcher(parts[0]);
        boolean tripleDes = parts[0].equals("DES-EDE3-CBC");
        if (!name.matches() && !tripleDes) {
            throw new NoSuchAlgorithmException(parts[0]);
        }
        String algorithm = tripleDes ? "DESede" : name.group(1);
        byte[] iv = HexFormat.of().parseHex(parts[1]);
        OpenSSLPBEParametersGenerator derivation = new OpenSSLPBEParametersGenerator();
        derivation.init(password.getBytes(StandardCharsets.UTF_8), Arrays.copyOf(iv, SALT_BYTES));
        int bits = tripleDes ? 192 : Integer.parseInt(name.group(2));
        byte[] key = ((KeyParameter) derivation.generateDerivedParameters(bits)).getKey();
        Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding", PROVIDER);
        cipher.init(
                Cipher.DECRYPT_MODE, new SecretKeySpec(key, algorithm), new IvParameterSpec(iv));
        return cipher.doFinal(encrypted);
    }
}
