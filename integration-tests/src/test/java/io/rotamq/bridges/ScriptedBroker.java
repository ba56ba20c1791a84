package io.rotamq.bridges;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Bytes;
import io.rotamq.testkit.RawClient;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;

/** A remote broker whose every packet the test writes itself. */
public final class ScriptedBroker implements AutoCloseable {
    public static final int PUBLISH = 3;
    static final int PUBACK = 4;
    static final int SUBSCRIBE = 8;
    static final int PINGREQ = 12;

    private final ServerSocket server;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    public ScriptedBroker() throws IOException {
        this(ServerSocketFactory.getDefault());
    }

    public ScriptedBroker(ServerSocketFactory factory) throws IOException {
        server = factory.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        server.setSoTimeout((int) RawClient.PATIENCE.toMillis());
    }

    public int port() {
        return server.getLocalPort();
    }

    Socket accept() throws IOException {
        Socket socket = server.accept();
        sockets.add(socket);
        socket.setSoTimeout(server.getSoTimeout());
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** The next connection, after its CONNECT. */
    Peer next() throws IOException {
        return new Peer(accept());
    }

    /** Gives each connection to the script in turn, and closes it afterwards. */
    public void serve(Script script) {
        Thread.ofVirtual()
                .start(() -> {
                    while (!server.isClosed()) {
                        try (Socket socket = accept()) {
                            socket.setSoTimeout(0);
                            script.run(new Peer(socket));
                        } catch (IOException ended) {
                            // The bridge connects again, or the test is over.
                        }
                    }
                });
    }

    /** What a broker does with one connection. */
    public interface Script {
        void run(Peer peer) throws IOException;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** A packet of the bridge. */
    public record Frame(int first, byte[] body) {
        public int type() {
            return first >> 4;
        }

        private int topicEnd() {
            return 2 + ByteBuffer.wrap(body).getChar();
        }

        String topic() {
            return new String(body, 2, topicEnd() - 2, UTF_8);
        }

        /** Whether the text is in it, as a topic, filter or payload. */
        boolean contains(String text) {
            return new String(body, UTF_8).contains(text);
        }

        int packetId() {
            return ByteBuffer.wrap(body).getChar(type() == PUBLISH ? topicEnd() : 0);
        }
    }

    /** One connection of the bridge. */
    public static final class Peer {
        final Socket socket;
        final int level;
        private final DataInputStream in;

        Peer(Socket socket) throws IOException {
            this.socket = socket;
            this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            this.level = read().body()[6] & 0xFF;
        }

        /** Accepts with these CONNACK properties, and grants what the bridge asks for. */
        Peer accept(String properties) throws IOException {
            connAck(properties);
            for (Frame frame = read(); frame.type() != PINGREQ; frame = read()) {
                assertThat(frame.type()).isEqualTo(SUBSCRIBE);
                grant(frame);
            }
            return send("D000");
        }

        /** Without a session. */
        public void connAck(String properties) throws IOException {
            Bytes connack = new Bytes().raw("0000");
            if (level == 5) {
                connack.varint(properties.length() / 2).raw(properties);
            }
            send(connack.packet(0x20));
        }

        /** Answers as a broker that takes everything. */
        public void grant(Frame frame) throws IOException {
            if (frame.type() == SUBSCRIBE) {
                send(
                        new Bytes()
                                .u16(frame.packetId())
                                .raw(level == 5 ? "0001" : "01")
                                .packet(0x90));
            } else if (frame.type() == PINGREQ) {
                send("D000");
            } else if (frame.type() == PUBLISH && (frame.first() & 6) != 0) {
                acknowledge(frame, 0);
            }
        }

        public Frame read() throws IOException {
            int first = in.readUnsignedByte();
            int length = 0;
            for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
                digit = in.readUnsignedByte();
                length |= (digit & 0x7F) << shift;
            }
            return new Frame(first, in.readNBytes(length));
        }

        Frame expectPublish(String topic) throws IOException {
            Frame frame = read();
            for (; frame.type() == PINGREQ; frame = read()) {
                grant(frame);
            }
            assertThat(frame.type()).isEqualTo(PUBLISH);
            assertThat(frame.topic()).isEqualTo(topic);
            return frame;
        }

        public void acknowledge(Frame publish, int code) throws IOException {
            Bytes puback = new Bytes().u16(publish.packetId());
            send((code == 0 ? puback : puback.u8(code)).packet(0x40));
        }

        Peer send(String hex) throws IOException {
            return send(Bytes.hex(hex));
        }

        Peer send(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
            return this;
        }
    }
}
