package io.rotamq.gate;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/** Forwards MQTT connections on the loopback interface, and drops some of the broker's PUBACKs. */
final class LossyProxy implements AutoCloseable {
    private static final int PUBACK = 0x40;

    final AtomicInteger dropped = new AtomicInteger();
    private final AtomicInteger seen = new AtomicInteger();
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int period;

    /**
     * @param period of so many PUBACKs, one is dropped, with its connection; 0 for none
     */
    LossyProxy(IntSupplier target, int period) throws IOException {
        this.period = period;
        Thread.ofVirtual().start(() -> accept(target));
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept(IntSupplier target) {
        while (!server.isClosed()) {
            try {
                Socket client = server.accept();
                Thread.ofVirtual().start(() -> serve(client, target.getAsInt()));
            } catch (IOException closed) {
                // The test is over.
            }
        }
    }

    private void serve(Socket client, int port) {
        try (client;
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Thread.ofVirtual().start(() -> forward(client, broker));
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(broker.getInputStream()));
            byte[] packet = read(in);
            while (packet[0] != PUBACK || period == 0 || seen.incrementAndGet() % period != 0) {
                client.getOutputStream().write(packet);
                packet = read(in);
            }
            dropped.incrementAndGet();
        } catch (IOException closed) {
            // Both sockets are closed, as a broken connection would leave them.
        }
    }

    private static byte[] read(DataInputStream in) throws IOException {
        ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.write(in.readUnsignedByte());
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            packet.write(digit);
            length |= (digit & 0x7F) << shift;
        }
        packet.write(in.readNBytes(length));
        return packet.toByteArray();
    }

    private static void forward(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // As above.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
