package io.rotamq.worker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The server side of MQTT 5, packet by packet, for packets of less than 128 bytes. */
public final class ScriptedBroker implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int PUBACK = 4;
    private static final int DISCONNECT = 14;

    private final ServerSocket server = Fixtures.listen();
    private Socket socket = new Socket();
    private byte[] body;

    public ScriptedBroker() throws IOException {
        server.setSoTimeout(TIMEOUT_MILLIS);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Accepts a connection and returns its CONNECT, as text. */
    public String accept(boolean sessionPresent, int reasonCode, boolean identifiers)
            throws IOException {
        socket = server.accept();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        assertThat(read()).isEqualTo(1);
        write(0x20, bytes(sessionPresent ? 1 : 0, reasonCode, 2, 0x29, identifiers ? 1 : 0));
        return new String(body, UTF_8);
    }

    /** Answers the next SUBSCRIBE, and returns the PUBACKs that preceded it. */
    public List<Integer> subAck(int reasonCode) throws IOException {
        List<Integer> acks = acksBefore(8);
        write(0x90, bytes(body[0], body[1], 0, reasonCode));
        return acks;
    }

    /** Sends a QoS 1 PUBLISH on the topic {@code t}. */
    public void publish(int packetId, boolean dup, String payload) throws IOException {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.writeBytes(bytes(0, 1, 't', 0, packetId, 0));
        packet.writeBytes(payload.getBytes(UTF_8));
        write(dup ? 0x3A : 0x32, packet.toByteArray());
    }

    /** The packet ids of the next PUBACKs. */
    public List<Integer> acks(int count) throws IOException {
        List<Integer> acks = new ArrayList<>();
        while (acks.size() < count) {
            assertThat(read()).isEqualTo(PUBACK);
            acks.add((int) body[1]);
        }
        return acks;
    }

    public List<Integer> acksBeforeDisconnect() throws IOException {
        List<Integer> acks = acksBefore(DISCONNECT);
        drop();
        return acks;
    }

    private List<Integer> acksBefore(int expected) throws IOException {
        List<Integer> acks = new ArrayList<>();
        int type;
        while ((type = read()) == PUBACK) {
            acks.add((int) body[1]);
        }
        assertThat(type).isEqualTo(expected);
        return acks;
    }

    public int disconnectReason() {
        return body[0] & 0xFF;
    }

    public void assertSilent() throws IOException {
        socket.setSoTimeout(200);
        assertThatThrownBy(this::read).isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(TIMEOUT_MILLIS);
    }

    public void drop() throws IOException {
        socket.close();
    }

    private int read() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int type = in.readUnsignedByte() >> 4;
        body = in.readNBytes(in.readByte());
        return type;
    }

    private void write(int header, byte[] content) throws IOException {
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(content.length + 2)
                                .put(bytes(header, content.length))
                                .put(content)
                                .array());
    }

    private static byte[] bytes(int... values) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        IntStream.of(values).forEach(bytes::write);
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        server.close();
        drop();
    }
}
