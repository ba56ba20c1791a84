package io.rotamq.bench.table.database;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.rotamq.tools.client.BrokerAddress;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.HexFormat;

/** Publishes readings of 128 bytes of JSON at QoS 1, for a thousand meters in turn. */
final class Meters implements AutoCloseable {
    private static final int METERS = 1_000;
    private static final int PAYLOAD_BYTES = 128;
    private static final int WINDOW = 500;

    /** MQTT 3.1.1, a clean session, no keep alive and no client identifier. */
    private static final byte[] CONNECT = HexFormat.of().parseHex("100c00044d515454040200000000");

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final String prefix;
    private long next;

    Meters(BrokerAddress broker, String prefix) throws IOException {
        this.prefix = prefix;
        socket = new Socket(broker.host(), broker.port());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
        out.write(CONNECT);
        out.flush();
        in.readInt();
    }

    static String meter(long number) {
        return "m" + number % METERS;
    }

    static String reading(long number) {
        String start = "{\"kwh\": " + number % 997 + ".5, \"number\": " + number + ", \"note\": \"";
        return start + "x".repeat(PAYLOAD_BYTES - 2 - start.length()) + "\"}";
    }

    /** Returns when the broker has acknowledged all of them. */
    void publish(int count) throws IOException {
        for (int left = count; left > 0; left -= WINDOW) {
            int burst = Math.min(left, WINDOW);
            for (int id = 1; id <= burst; id++) {
                String topic = prefix + "/" + meter(next);
                int length = 2 + topic.length() + 2 + PAYLOAD_BYTES;
                out.write(new byte[] {0x32, (byte) (length | 0x80), (byte) (length >> 7)});
                out.writeUTF(topic);
                out.writeShort(id);
                out.write(reading(next++).getBytes(US_ASCII));
            }
            out.flush();
            in.skipNBytes((long) Integer.BYTES * burst);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
