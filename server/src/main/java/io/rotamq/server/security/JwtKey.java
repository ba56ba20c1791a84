package io.rotamq.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.CurveBasedJWK;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import io.rotamq.config.settings.JwtSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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

    /** Nimbus also accepts secp256k1, whose signatures the JDK cannot verify. */
    private static final Set<Curve> CURVES = Set.of(Curve.P_256, Curve.P_384, Curve.P_521);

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
        try {
            return of(new OctetSequenceKey.Builder(secret).build(), settings);
        } catch (JOSEException e) {
            throw new IOException("security.jwt.secret: " + e.getMessage(), e);
        }
    }

    /**
     * Makes a key of a key set's entry.
     *
     * @throws JOSEException when it cannot verify tokens; the message says why
     */
    static JwtKey of(JWK jwk, JwtSettings settings) throws JOSEException {
        if (!isForSignatures(jwk)) {
            throw new JOSEException("its use or key_ops exclude signature verification");
        }
        JWSVerifier verifier = verifier(jwk);
        if (jwk.getAlgorithm() != null
                && !verifier.supportedJWSAlgorithms()
                        .contains(JWSAlgorithm.parse(jwk.getAlgorithm().getName()))) {
            throw new JOSEException("it cannot verify its alg " + jwk.getAlgorithm());
        }
        long version =
                ByteBuffer.wrap(jwk.computeThumbprint().decode()).getLong()
                        ^ Objects.hash(
                                settings.issuer(),
                                settings.audience(),
                                settings.usernameClaim(),
                                settings.aclClaim());
        return new JwtKey(jwk, verifier, version);
    }

    /** What decides which tokens it verifies. */
    List<String> identity() {
        try {
            return List.of(
                    jwk.computeThumbprint().toString(),
                    Objects.toString(jwk.getKeyID(), ""),
                    Objects.toString(jwk.getAlgorithm(), ""));
        } catch (JOSEException e) {
            throw new IllegalStateException("it had a thumbprint when it was made", e);
        }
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

    private static JWSVerifier verifier(JWK jwk) throws JOSEException {
        return switch (jwk) {
            case RSAKey rsa when rsa.size() >= MIN_RSA_BITS -> new RSASSAVerifier(rsa);
            case ECKey ec when CURVES.contains(ec.getCurve()) -> new ECDSAVerifier(ec);
            case OctetSequenceKey secret when secret.size() >= MIN_SECRET_BYTES * Byte.SIZE ->
                    new MACVerifier(secret);
            case CurveBasedJWK other ->
                    throw new JOSEException("the curve " + other.getCurve() + " is not supported");
            default -> throw new JOSEException("it has only " + jwk.size() + " bits");
        };
    }
}
