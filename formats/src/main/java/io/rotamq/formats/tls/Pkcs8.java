package io.rotamq.formats.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;

/**
 * Wraps PKCS#1 (RFC 8017) and SEC1 (RFC 5915) keys in a PKCS#8 envelope (RFC 5208), the only
 * private key encoding that the JDK reads. The JDK validates the key itself. {@link PemBlock} says
 * why this does not use Bouncy Castle.
 */
final class Pkcs8 {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int EC_PARAMETERS = 0xA0;
    private static final int LONG_FORM = 0x80;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] NULL = HexFormat.of().parseHex("0500");
    private static final byte[] RSA_OID = HexFormat.of().parseHex("06092a864886f70d010101");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    static PKCS8EncodedKeySpec fromPkcs1(byte[] key) {
        return wrap(encode(SEQUENCE, RSA_OID, NULL), key);
    }

    /** Throws {@link IllegalArgumentException} if the key is truncated or names no curve. */
    static PKCS8EncodedKeySpec fromSec1(byte[] key) {
        byte[] curve = content(EC_PARAMETERS, content(SEQUENCE, key));
        return wrap(encode(SEQUENCE, EC_OID, curve), key);
    }

    private static PKCS8EncodedKeySpec wrap(byte[] algorithm, byte[] key) {
        return new PKCS8EncodedKeySpec(
                encode(SEQUENCE, VERSION_0, algorithm, encode(OCTET_STRING, key)));
    }

    private static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes =
                Math.ceilDiv(
                        Integer.SIZE - Integer.numberOfLeadingZeros(body.size() | 1), Byte.SIZE);
        if (body.size() >= LONG_FORM) {
            out.write(LONG_FORM | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(body.size() >>> (i * Byte.SIZE));
        }
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }

    /** The content of the first DER element with that tag. */
    private static byte[] content(int tag, byte[] elements) {
        ByteBuffer in = ByteBuffer.wrap(elements);
        while (true) {
            int found = unsigned(in, 1);
            int first = unsigned(in, 1);
            byte[] content = read(in, first < LONG_FORM ? first : unsigned(in, first - LONG_FORM));
            if (found == tag) {
                return content;
            }
        }
    }

    private static int unsigned(ByteBuffer in, int bytes) {
        return new BigInteger(1, read(in, bytes)).intValue();
    }

    private static byte[] read(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException("truncated DER element");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
