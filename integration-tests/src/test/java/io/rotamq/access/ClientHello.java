package io.rotamq.access;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The codes of the cipher suites and handshake signatures that a TLS client offers. */
record ClientHello(List<String> suites, List<String> signatures) {
    private static final int SIGNATURE_ALGORITHMS = 13;

    static ClientHello ofThisRuntime() throws GeneralSecurityException, IOException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), sent);
        return read(new ByteArrayInputStream(sent.array()));
    }

    static ClientHello read(InputStream in) throws IOException {
        int length = ByteBuffer.wrap(in.readNBytes(5)).getChar(3);
        ByteBuffer hello = ByteBuffer.wrap(in.readNBytes(length));
        take(hello, 38); // type, length, version and random
        take(hello, hello.get()); // session
        List<String> suites = codes(hello);
        take(hello, hello.get()); // compression
        ByteBuffer extensions = take(hello, hello.getChar());
        while (extensions.getChar() != SIGNATURE_ALGORITHMS) {
            take(extensions, extensions.getChar());
        }
        return new ClientHello(suites, codes(take(extensions, extensions.getChar())));
    }

    private static List<String> codes(ByteBuffer from) {
        ByteBuffer list = take(from, from.getChar());
        List<String> codes = new ArrayList<>();
        while (list.hasRemaining()) {
            codes.add("%04x".formatted(list.getShort()));
        }
        return codes;
    }

    private static ByteBuffer take(ByteBuffer from, int length) {
        ByteBuffer part = from.slice(from.position(), length);
        from.position(from.position() + length);
        return part;
    }
}
