package io.rotamq.server.listener;

import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A header of PROXY protocol version 1. Netty's parser refuses port 0, which the specification
 * allows and which proxies send when they know only the client's IP address.
 *
 * @param source null for {@code PROXY UNKNOWN}
 */
record ProxyTextHeader(@Nullable InetSocketAddress source) {
    /** With the CRLF; slightly more lenient than the specification's 107. */
    private static final int MAX_BYTES = 110;

    private static final int MAX_PORT = 65_535;
    private static final Pattern UNKNOWN =
            Pattern.compile("PROXY UNKNOWN( .*)?\r\n", Pattern.DOTALL);
    private static final Pattern TCP =
            Pattern.compile("PROXY TCP([46]) (\\S+) (\\S+) (\\d{1,5}) (\\d{1,5}) *\r\n");

    /**
     * Consumes the header; returns null, and consumes nothing, while it is incomplete.
     *
     * @throws IllegalArgumentException when it is malformed or too long
     */
    static @Nullable ProxyTextHeader read(ByteBuf in) {
        int end = in.bytesBefore(Math.min(in.readableBytes(), MAX_BYTES), (byte) '\n');
        if (end < 0) {
            require(in.readableBytes() < MAX_BYTES);
            return null;
        }
        CharSequence line = in.readCharSequence(end + 1, StandardCharsets.ISO_8859_1);
        if (UNKNOWN.matcher(line).matches()) {
            return new ProxyTextHeader(null);
        }
        Matcher fields = TCP.matcher(line);
        require(fields.matches());
        boolean ipv4 = fields.group(1).equals("4");
        require(isAddress(fields.group(2), ipv4) && isAddress(fields.group(3), ipv4));
        require(Integer.parseInt(fields.group(5)) <= MAX_PORT);
        return new ProxyTextHeader(
                new InetSocketAddress(
                        InetAddress.ofLiteral(fields.group(2)), Integer.parseInt(fields.group(4))));
    }

    private static boolean isAddress(String text, boolean ipv4) {
        return ipv4 ? NetUtil.isValidIpV4Address(text) : NetUtil.isValidIpV6Address(text);
    }

    private static void require(boolean wellFormed) {
        if (!wellFormed) {
            throw new IllegalArgumentException("malformed PROXY header");
        }
    }
}
