package io.rotamq.server.listener;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** An IP address with a prefix length. Nothing here looks a name up. */
public record AddressRange(InetAddress address, int prefix) {
    /** Reads {@code 10.1.2.3}, {@code 10.1.0.0/16} or the like in IPv6; null if it is neither. */
    public static @Nullable AddressRange parse(String text) {
        String[] parts = text.strip().split("/", -1);
        // The JDK would also take 10.1 for 10.0.0.1.
        if (parts.length > 2 || !parts[0].matches(".*:.*|[0-9]+(\\.[0-9]+){3}")) {
            return null;
        }
        try {
            InetAddress address = InetAddress.ofLiteral(parts[0]);
            int bits = address.getAddress().length * Byte.SIZE;
            int prefix = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
            return prefix < 0 || prefix > bits ? null : new AddressRange(address, prefix);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    public boolean contains(InetAddress other) {
        return other.getAddress().length == address.getAddress().length
                && new AddressRange(other, prefix).toString().equals(toString());
    }

    /** The one spelling of this range: without host bits, and a single address without a length. */
    @Override
    public String toString() {
        byte[] bytes = address.getAddress();
        int bits = bytes.length * Byte.SIZE;
        for (int bit = prefix; bit < bits; bit++) {
            bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> bit % Byte.SIZE);
        }
        try {
            return InetAddress.getByAddress(bytes).getHostAddress()
                    + (prefix < bits ? "/" + prefix : "");
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has its own length", e);
        }
    }
}
