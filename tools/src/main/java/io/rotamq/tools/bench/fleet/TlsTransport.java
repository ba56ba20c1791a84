package io.rotamq.tools.bench.fleet;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** TLS over a {@link Transport}. Between reads it keeps only an incomplete record. */
final class TlsTransport extends Transport {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** More than any alert, and less than any answer with a certificate. */
    private static final int CERTIFICATE_BYTES = 512;

    private final ClientHello hello;
    private final SSLEngine engine;
    private final Buffers buffers;
    private byte[] incomplete = Buffers.EMPTY;
    private boolean started;

    /** Runs a step and then polls the client, once the loop has time for costly work. */
    private final Consumer<Runnable> later;

    private boolean scheduled;
    private boolean deferred;

    TlsTransport(
            SocketChannel socket,
            SelectionKey key,
            ClientHello hello,
            Buffers buffers,
            Consumer<Runnable> later) {
        super(socket, key);
        this.hello = hello;
        this.later = later;
        this.engine = hello.engine;
        this.buffers = buffers;
    }

    @Override
    boolean establish() throws IOException {
        if (!super.establish()) {
            return false;
        }
        if (!started) {
            started = true;
            super.write(ByteBuffer.wrap(hello.bytes));
        } else if (isHandshaking()) {
            read(buffers.input.clear()); // a broker sends no data before CONNECT
        }
        return !isHandshaking();
    }

    @Override
    void read(ByteBuffer into) throws IOException {
        ByteBuffer records = buffers.encryptedInput.clear().put(incomplete);
        super.read(records);
        hello.answered |= records.position() > 0;
        if (!scheduled && isHandshaking() && records.position() >= CERTIFICATE_BYTES) {
            scheduled = true;
            deferred = true;
            later.accept(() -> deferred = false);
        }
        if (deferred) {
            incomplete = Buffers.rest(records.flip());
            return;
        }
        records.flip();
        while (records.hasRemaining()) {
            SSLEngineResult.Status status = engine.unwrap(records, into).getStatus();
            if (status == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
                break;
            }
            if (status != SSLEngineResult.Status.OK) {
                if (into.position() > 0) {
                    break; // a refusal may precede the close
                }
                throw new EOFException("the broker closed the connection");
            }
            for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
                task.run();
            }
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                write(NOTHING);
            }
        }
        incomplete = Buffers.rest(records);
    }

    @Override
    void write(ByteBuffer bytes) throws IOException {
        ByteBuffer records = buffers.encryptedOutput.clear();
        while (bytes.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            SSLEngineResult result = engine.wrap(bytes, records);
            if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0) {
                throw new SSLException("the TLS connection takes no more data");
            }
        }
        super.write(records.flip());
    }

    private boolean isHandshaking() {
        return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }
}
