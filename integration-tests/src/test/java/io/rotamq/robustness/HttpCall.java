package io.rotamq.robustness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/** One HTTP request on a connection of its own, whose every byte and pause the test decides. */
record HttpCall(Socket socket) implements AutoCloseable {
    /** The status of a request whose connection was closed without an answer. */
    static final int CLOSED = 0;

    private static final int SHOWN_BYTES = 2_000;

    /**
     * @param text the beginning of the response, with its headers
     */
    record Answer(int status, String text) {}

    /** Sends the request's line and headers; {@code framing} is the header of the body's length. */
    HttpCall begin(String methodAndTarget, String token, String framing) throws IOException {
        return send(
                (methodAndTarget
                                + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
                                + "Content-Type: application/json\r\nAuthorization: Bearer "
                                + token
                                + "\r\n"
                                + framing
                                + "\r\n\r\n")
                        .getBytes(UTF_8));
    }

    HttpCall send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** An empty chunk ends the body. */
    HttpCall chunk(byte[] bytes) throws IOException {
        return send("%x\r\n".formatted(bytes.length).getBytes(UTF_8))
                .send(bytes)
                .send("\r\n".getBytes(UTF_8));
    }

    Answer answer() throws IOException {
        InputStream in = socket.getInputStream();
        byte[] first = new byte[SHOWN_BYTES];
        String text = new String(first, 0, Math.max(0, in.read(first)), UTF_8);
        if (!text.contains("application/x-ndjson")) { // a subscription has no end
            text += new String(in.readNBytes(SHOWN_BYTES), UTF_8);
            in.transferTo(OutputStream.nullOutputStream());
        }
        return new Answer(text.isEmpty() ? CLOSED : Integer.parseInt(text.substring(9, 12)), text);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
