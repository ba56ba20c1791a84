package io.rotamq.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import io.rotamq.server.config.settings.JwtSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key that verifies tokens. Its type limits the algorithm, whatever a token's header says.
 *
 * @param version changes with the key material and with the required claims
 */
record JwtKey(JWK jwk, JWSVerifier verifier, long version) {
    // Both minimums are from RFC 7518, section 3.
    private static final int MIN_SECRET_BYTES = 32;
    private static final int MIN_RSA_BITS = 2048;

    static JwtKey ofSecret(JwtSettings settings) throws IOException {
        byte[] secret = settings.secret().getBytes(StandardCharsets.UTF_8);
        // As an HMAC key, a public key would let anyone sign tokens.
        if (settings.secret().contains("-----BEGIN") || settings.secret().contains("\"kty\"")) {
            throw new IOException(
                    "security.jwt.secret holds a PEM or JSON key; put it in security.jwt.jwks-file,"
                            + " as a JSON Web Key Set");
        }
        if (secret.length < MIN_SECRET_BYTES) {
            throw new IOException(
                    "security.jwt.secret has %d bytes; HS256 needs at least %d"
                            .formatted(secret.length, MIN_SECRET_BYTES));
        }
        return of(new OctetSequenceKey.Builder(secret).build(), settings).orElseThrow();
    }

    /** The signature keys of a key set. Others are skipped, as RFC 7517 asks. */
    static List<JwtKey> ofKeySet(String json, JwtSettings settings) throws IOException {
        List<JWK> all;
        try {
            all = JWKSet.parse(json).getKeys();
        } catch (ParseException | RuntimeException e) { // Nimbus throws both on malformed input
            throw new IOException(
                    settings.jwksFile() + ": not a JSON Web Key Set: " + e.getMessage(), e);
        }
        List<JwtKey> usable =
                all.stream()
                        .filter(JwtKey::isForSignatures)
                        .flatMap(jwk -> of(jwk, settings).stream())
                        .toList();
        if (usable.isEmpty() && !all.isEmpty()) {
            throw new IOException(
                    settings.jwksFile()
                            + ": no usable signature key; supported: RSA from 2048 bits, EC, oct"
                            + " from 256 bits");
        }
        return usable;
    }

    boolean verifies(SignedJWT token) {
        JWSHeader header = token.getHeader();
        try {
            return agree(jwk.getKeyID(), header.getKeyID())
                    && agree(jwk.getAlgorithm(), header.getAlgorithm())
                    && token.verify(verifier);
        } catch (JOSEException wrongAlgorithm) {
            return false;
        }
    }

    private static boolean agree(@Nullable Object ofKey, @Nullable Object ofToken) {
        return ofKey == null || ofToken == null || ofKey.equals(ofToken);
    }

    private static boolean isForSignatures(JWK jwk) {
        return agree(jwk.getKeyUse(), KeyUse.SIGNATURE)
                && (jwk.getKeyOperations() == null
                        || jwk.getKeyOperations().contains(KeyOperation.VERIFY));
    }

    private static Optional<JwtKey> of(JWK jwk, JwtSettings settings) {
        try {
            JWSVerifier verifier =
                    switch (jwk) {
                        case RSAKey rsa when rsa.size() >= MIN_RSA_BITS -> new RSASSAVerifier(rsa);
                        case ECKey ec -> new ECDSAVerifier(ec);
                        case OctetSequenceKey secret -> new MACVerifier(secret);
                        default -> null;
                    };
            long version =
                    ByteBuffer.wrap(jwk.computeThumbprint().decode()).getLong()
                            ^ Objects.hash(
                                    settings.issuer(),
                                    settings.audience(),
                                    settings.usernameClaim());
            return Optional.ofNullable(verifier).map(usable -> new JwtKey(jwk, usable, version));
        } catch (JOSEException unsupported) {
            return Optional.empty();
        }
    }
}
