package io.rotamq.server.listener.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.rotamq.formats.tls.NativeCrypto;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The native provider is used where the build has it, and agrees with the JDK's. */
class NativeCryptoTest {

    @BeforeAll
    static void install() {
        assumeTrue(Epoll.isAvailable(), "both have native libraries for the same systems");
        assertThat(NativeCrypto.install()).isNull();
    }

    @Test
    void signsWithATranslatedKeyWhatTheJdkVerifies() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("EC", "SunEC").generateKeyPair();
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(NativeCrypto.translate(keys.getPrivate()));
        signer.update((byte) 1);
        Signature verifier = Signature.getInstance("SHA256withECDSA", "SunEC");
        verifier.initVerify(keys.getPublic());
        verifier.update((byte) 1);

        assertThat(verifier.verify(signer.sign())).isTrue();
        assertThat(signer.getProvider().getName()).isEqualTo("RotaMQ");
    }

    @Test
    void agreesWithTheJdkOnASecretOfAnyName() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", "SunEC");
        KeyPair one = generator.generateKeyPair();
        KeyPair other = generator.generateKeyPair();
        KeyAgreement ours = KeyAgreement.getInstance("ECDH", "RotaMQ");
        ours.init(one.getPrivate());
        ours.doPhase(other.getPublic(), true);
        KeyAgreement theirs = KeyAgreement.getInstance("ECDH", "SunEC");
        theirs.init(other.getPrivate());
        theirs.doPhase(one.getPublic(), true);

        assertThat(ours.generateSecret("Generic").getEncoded()).isEqualTo(theirs.generateSecret());
    }

    @Test
    void decryptsInPlaceWhatTheJdkHasEncrypted() throws Exception {
        SecretKeySpec key = new SecretKeySpec(new byte[16], "AES");
        GCMParameterSpec nonce = new GCMParameterSpec(128, new byte[12]);
        Cipher theirs = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
        theirs.init(Cipher.ENCRYPT_MODE, key, nonce);
        ByteBuffer record = ByteBuffer.wrap(theirs.doFinal(new byte[] {1, 2, 3}));
        Cipher ours = Cipher.getInstance("AES/GCM/NoPadding");
        ours.init(Cipher.DECRYPT_MODE, key, nonce);

        assertThat(ours.doFinal(record.duplicate(), record)).isEqualTo(3);
        assertThat(record.array()).startsWith(1, 2, 3);
        assertThat(ours.getProvider().getName()).isEqualTo("RotaMQ");
    }

    @Test
    void leavesOtherKindsOfKeyToTheJdk() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();

        assertThat(NativeCrypto.translate(keys.getPrivate())).isNull();
    }
}
