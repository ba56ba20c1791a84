package io.rotamq.tools.bench.fleet;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The first message of a TLS handshake. Real devices each compute theirs, all at once. One thread
 * keeps up with them only by making these in advance, and by sending one again until it is
 * answered.
 */
final class ClientHello {
    final SSLEngine engine;
    final byte[] bytes;
    boolean answered;

    ClientHello(SSLEngine engine, Buffers buffers) throws SSLException {
        this.engine = engine;
        engine.beginHandshake();
        engine.wrap(ByteBuffer.wrap(Buffers.EMPTY), buffers.encryptedOutput.clear());
        bytes = Buffers.rest(buffers.encryptedOutput.flip());
    }
}
