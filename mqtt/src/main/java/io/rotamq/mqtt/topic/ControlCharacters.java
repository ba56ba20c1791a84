package io.rotamq.mqtt.topic;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Finds the code points that an MQTT string should not contain: control characters and Unicode
 * non-characters (MQTT 5 §1.5.4). A receiver may close its connection on seeing one.
 */
public final class ControlCharacters {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
    private static final int PAYLOAD_FORMAT = 0x01;
    private static final int CORRELATION_DATA = 0x09;
    private static final int USER_PROPERTY = 0x26;

    private ControlCharacters() {}

    public static boolean occurIn(String text) {
        for (int at = 0; at < text.length(); ) {
            int codePoint = text.codePointAt(at);
            if (isDisallowed(codePoint)) {
                return true;
            }
            at += Character.charCount(codePoint);
        }
        return false;
    }

    /** Checks well-formed UTF-8 without allocating. */
    public static boolean occurIn(byte[] utf8, int from, int to) {
        int at = from;
        while (to - at >= Long.BYTES && isPrintableAscii((long) LONG.get(utf8, at))) {
            at += Long.BYTES;
        }
        while (at < to) {
            int codePoint = utf8[at++];
            if (codePoint >= ' ' && codePoint <= '~') {
                continue;
            }
            if (codePoint < 0) {
                int length = Integer.numberOfLeadingZeros(~codePoint << 24);
                codePoint &= 0x7F >> length;
                for (int i = 1; i < length; i++) {
                    codePoint = codePoint << 6 | (utf8[at++] & 0x3F);
                }
            }
            if (isDisallowed(codePoint)) {
                return true;
            }
        }
        return false;
    }

    /** Checks the strings among the validated, forwarded properties of a message. */
    public static boolean occurInProperties(byte[] properties) {
        int at = 0;
        while (at < properties.length) {
            int id = properties[at++];
            if (id == PAYLOAD_FORMAT) {
                at++;
                continue;
            }
            for (int fields = id == USER_PROPERTY ? 2 : 1; fields > 0; fields--) {
                int from = at + Short.BYTES;
                at = from + ((properties[at] & 0xFF) << Byte.SIZE | (properties[at + 1] & 0xFF));
                if (id != CORRELATION_DATA && occurIn(properties, from, at)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A byte below 0x20 borrows into its top bit, and one above 0x7E carries into it. */
    private static boolean isPrintableAscii(long word) {
        return (((word - ' ' * EACH_BYTE) | (word + EACH_BYTE)) & (EACH_BYTE << 7)) == 0;
    }

    private static boolean isDisallowed(int codePoint) {
        return Character.isISOControl(codePoint)
                || (codePoint >= 0xFDD0 && codePoint <= 0xFDEF)
                || (codePoint & 0xFFFE) == 0xFFFE;
    }
}
