package io.rotamq.formats.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/**
 * Has the signatures, key agreements and AES-GCM of the JDK's TLS computed by Amazon Corretto
 * Crypto Provider, which takes a fraction of the time and needs no warm-up. The protocol stays the
 * JDK's, as does everything where its library cannot be loaded.
 */
public final class NativeCrypto {

    private static final String PROVIDER =
            "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

    private static final Map<String, List<String>> ALGORITHMS =
            Map.of(
                    "Cipher", List.of("AES/GCM/NoPadding"),
                    "KeyPairGenerator", List.of("EC"),
                    "KeyAgreement", List.of("ECDH"),
                    "Signature",
                            List.of(
                                    "RSASSA-PSS",
                                    "SHA256withRSA",
                                    "SHA384withRSA",
                                    "SHA512withRSA",
                                    "SHA256withECDSA",
                                    "SHA384withECDSA",
                                    "SHA512withECDSA"));

    private static @Nullable Provider installed;
    private static @Nullable String failure;

    private NativeCrypto() {}

    /** Takes effect for the whole process. Returns why it cannot be used; null if it can. */
    public static synchronized @Nullable String install() {
        if (installed == null && failure == null) {
            try {
                Provider provider = load();
                Security.insertProviderAt(new Selection(provider), 1);
                installed = provider;
            } catch (ClassNotFoundException e) {
                failure = "there is no native library for this system";
            } catch (ReflectiveOperationException | LinkageError e) {
                failure = String.valueOf(e.getCause() == null ? e : e.getCause());
            }
        }
        return failure;
    }

    /** By reflection, because only the distributions for some systems have it. */
    private static Provider load() throws ReflectiveOperationException {
        Class<?> type = Class.forName(PROVIDER);
        Provider provider = (Provider) type.getField("INSTANCE").get(null);
        type.getMethod("assertHealthy").invoke(provider);
        return provider;
    }

    /**
     * The key in the provider's own form, which spares a conversion for each signature; null if it
     * has none.
     */
    public static synchronized @Nullable PrivateKey translate(PrivateKey key) {
        try {
            return installed == null || !List.of("RSA", "EC").contains(key.getAlgorithm())
                    ? null
                    : (PrivateKey)
                            KeyFactory.getInstance(key.getAlgorithm(), installed).translateKey(key);
        } catch (GeneralSecurityException unsupported) {
            return null;
        }
    }

    /** Offers the chosen algorithms of a provider, and no others. */
    private static final class Selection extends Provider {

        Selection(Provider all) {
            super("RotaMQ", all.getVersionStr(), "Some algorithms of " + all.getName());
            ALGORITHMS.forEach(
                    (type, names) -> names.forEach(name -> offer(all.getService(type, name))));
        }

        private void offer(Service original) {
            putService(
                    new Service(
                            this,
                            original.getType(),
                            original.getAlgorithm(),
                            original.getClassName(),
                            null,
                            null) {
                        @Override
                        public Object newInstance(@Nullable Object parameter)
                                throws NoSuchAlgorithmException {
                            return getType().equals("KeyAgreement")
                                    ? new NativeKeyAgreement(
                                            KeyAgreement.getInstance(
                                                    getAlgorithm(), original.getProvider()))
                                    : original.newInstance(parameter);
                        }
                    });
        }
    }
}
