package io.rotamq.api.http;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalLong;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/** A request and its response. Reads and writes block. One thread, the request's own. */
public final class Exchange {
    private final Request request;
    private final Response response;
    private final RequestTarget target;
    private final String method;
    private final EndPoint connection;
    private final long usualIdleMillis;
    private @Nullable InputStream requestBody;
    private @Nullable StreamedBody streamed;
    private boolean broken;

    Exchange(Request request, Response response, RequestTarget target) {
        this.request = request;
        this.response = response;
        this.target = target;
        this.method = request.getMethod().toUpperCase(Locale.ROOT);
        this.connection = request.getConnectionMetaData().getConnection().getEndPoint();
        this.usualIdleMillis = connection.getIdleTimeout();
        response.setStatus(HttpStatus.OK_200);
        request.addIdleTimeoutListener(_ -> false); // only the client can be too slow
    }

    /** The name of a status, as the API has always given it. */
    public static String title(int status) {
        return switch (status) {
            case HttpStatus.PAYLOAD_TOO_LARGE_413 -> "Request Entity Too Large";
            case HttpStatus.INTERNAL_SERVER_ERROR_500 -> "Internal Server Error";
            default -> HttpStatus.getMessage(status);
        };
    }

    /** In upper case. */
    public String method() {
        return method;
    }

    public RequestTarget target() {
        return target;
    }

    public InetSocketAddress remoteAddress() {
        return (InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress();
    }

    /** The first value; empty if there is none. */
    public String requestHeader(String name) {
        return Objects.requireNonNullElse(request.getHeaders().get(name), "");
    }

    public boolean hasBody() {
        return request.getLength() > 0
                || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    public OptionalLong contentLength() {
        return request.getHeaders().contains(HttpHeader.CONTENT_LENGTH)
                ? OptionalLong.of(request.getLength())
                : OptionalLong.empty();
    }

    /** Reads the body, or as much of it as the limit allows. */
    public byte[] readBody(int maxBytes) throws IOException {
        try {
            return requestBody()
                    .readNBytes((int) Math.min(maxBytes, contentLength().orElse(maxBytes)));
        } catch (IOException | RuntimeException e) { // Jetty reports a malformed body unchecked
            broken = true;
            throw new IOException("cannot read the request's body", e);
        }
    }

    private InputStream requestBody() {
        if (requestBody == null) {
            requestBody = Request.asInputStream(request);
        }
        return requestBody;
    }

    public int status() {
        return response.getStatus();
    }

    public Exchange status(int status) {
        response.setStatus(status);
        return this;
    }

    /** Sets a header of the response. */
    public Exchange header(String name, String value) {
        response.getHeaders().put(name, value);
        return this;
    }

    public void send(String text) throws IOException {
        send("text/plain; charset=UTF-8", text.getBytes(StandardCharsets.UTF_8));
    }

    public void send(String type, byte[] body) throws IOException {
        header("Content-Type", type);
        write(true, ByteBuffer.wrap(body));
    }

    /**
     * A buffered body of unknown length. Closing it does nothing: it ends when the handler returns.
     * If the handler throws, the connection is cut, so that a part never looks like the whole.
     */
    public OutputStream stream(String type) {
        header("Content-Type", type);
        streamed = new StreamedBody();
        return streamed;
    }

    /** How long the client may leave this response unread; zero for no limit. */
    public void limitIdleTime(Duration limit) {
        connection.setIdleTimeout(limit.toMillis());
    }

    /** Whether a read or write has failed, which is the client's or the network's doing. */
    boolean isBroken() {
        return broken;
    }

    /** Ends the response, and leaves the connection ready for the next request. */
    void finish() throws IOException {
        if (!response.hasLastWrite()) {
            write(true, streamed == null ? ByteBuffer.allocate(0) : streamed.unsent());
        }
        if (connection.getIdleTimeout() != usualIdleMillis) {
            connection.setIdleTimeout(usualIdleMillis);
        }
        boolean withheld =
                requestBody == null
                        && request.getHeaders().contains(HttpHeader.EXPECT, "100-continue");
        if (hasBody() && !withheld) {
            discardBody();
        }
    }

    /** Closing with a body unread would reset the connection and could discard the response. */
    private void discardBody() throws IOException {
        try (InputStream rest = requestBody()) {
            if (rest.read() >= 0) {
                rest.transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException | RuntimeException e) {
            broken = true;
            throw new IOException("cannot read the rest of the request's body", e);
        }
    }

    private void write(boolean last, ByteBuffer bytes) throws IOException {
        if (broken) {
            throw new IOException("the connection is broken");
        }
        broken = true;
        Content.Sink.write(response, last, bytes);
        broken = false;
    }

    private final class StreamedBody extends BufferedOutputStream {
        StreamedBody() {
            super(new Chunks(), 8192);
        }

        ByteBuffer unsent() {
            return ByteBuffer.wrap(buf, 0, count);
        }

        @Override
        public void close() {}
    }

    private final class Chunks extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            Exchange.this.write(false, ByteBuffer.wrap(bytes, offset, length));
        }
    }
}
