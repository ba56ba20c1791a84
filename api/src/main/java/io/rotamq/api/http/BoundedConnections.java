package io.rotamq.api.http;

import io.rotamq.formats.limit.FairLimit;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http.UriCompliance.Violation;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 connections that count against the port's limits. They take a long request line and
 * short headers. Jetty has one limit for both, within which a stranger could make it hold a hundred
 * thousand header objects for each connection.
 */
final class BoundedConnections extends HttpConnectionFactory {
    /**
     * Room for a topic filter and a share name of the greatest length, each byte as {@code %XX}.
     */
    private static final int MAX_REQUEST_LINE = 512 * 1024;

    private static final int MAX_HEADERS = 16 * 1024;

    private static final int MAX_HEADER_FIELDS = 100;

    private final FairLimit connections;
    private final FairLimit buffers;
    private final HttpServer.Evictions evictions;

    BoundedConnections(HttpLimits limits, HttpServer.Evictions evictions) {
        super(configuration());
        this.connections = new FairLimit(limits.connections());
        this.buffers = new FairLimit(limits.bufferBytes());
        this.evictions = evictions;
    }

    static Client clientOf(Request request) {
        return ((Bounded) request.getConnectionMetaData().getConnection()).client;
    }

    private static HttpConfiguration configuration() {
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        // These are ambiguous only to a server that reads a path twice; RequestTarget does it once.
        http.setUriCompliance(
                UriCompliance.DEFAULT.with(
                        "names",
                        Violation.AMBIGUOUS_EMPTY_SEGMENT,
                        Violation.AMBIGUOUS_PATH_ENCODING,
                        Violation.AMBIGUOUS_PATH_PARAMETER,
                        Violation.AMBIGUOUS_PATH_SEGMENT,
                        Violation.AMBIGUOUS_PATH_SEPARATOR,
                        Violation.BAD_UTF8_ENCODING,
                        Violation.TRUNCATED_UTF8_ENCODING,
                        Violation.SUSPICIOUS_PATH_CHARACTERS,
                        Violation.FRAGMENT));
        return http;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        SocketAddress remote = endPoint.getRemoteSocketAddress();
        Client client =
                new Client(
                        endPoint,
                        connections,
                        buffers,
                        reason -> {
                            if (remote instanceof InetSocketAddress address) {
                                evictions.closed(address, reason);
                            }
                        });
        return configure(
                new Bounded(getHttpConfiguration(), connector, endPoint, client),
                connector,
                endPoint);
    }

    private static final class Bounded extends HttpConnection {
        private final Client client;

        Bounded(
                HttpConfiguration configuration,
                Connector connector,
                EndPoint endPoint,
                Client client) {
            super(configuration, connector, endPoint);
            this.client = client;
        }

        @Override
        public void onOpen() {
            client.active();
            super.onOpen();
        }

        @Override
        public void onClose(@Nullable Throwable cause) {
            client.closed();
            super.onClose(cause);
        }

        @Override
        protected HttpParser newHttpParser(HttpCompliance compliance) {
            var handler = (RequestHandler) super.newHttpParser(compliance).getHandler();
            HttpParser parser =
                    new HttpParser(handler, MAX_REQUEST_LINE + MAX_HEADERS, compliance) {
                        @Override
                        public boolean parseNext(ByteBuffer buffer) {
                            boolean handled = super.parseNext(buffer);
                            client.parsedHead(getHeaderLength());
                            return handled;
                        }
                    };
            parser.setHeaderCacheSize(0); // it is large, and each connection would have one
            parser.setHeaderCacheCaseSensitive(true);
            return parser;
        }

        @Override
        protected RequestHandler newRequestHandler() {
            return new Counter();
        }

        private final class Counter extends RequestHandler {
            private int headerBytes;
            private int fields;

            @Override
            public void startRequest(String method, String uri, HttpVersion version) {
                headerBytes = 0;
                fields = 0;
                client.active();
                if (method.length() + uri.length() + "  HTTP/1.1".length() >= MAX_REQUEST_LINE) {
                    throw new HttpException.RuntimeException(HttpStatus.URI_TOO_LONG_414);
                }
                super.startRequest(method, uri, version);
            }

            @Override
            public void parsedHeader(HttpField field) {
                count(field);
                super.parsedHeader(field);
            }

            @Override
            public void parsedTrailer(HttpField field) {
                count(field);
                super.parsedTrailer(field);
            }

            private void count(HttpField field) {
                headerBytes +=
                        field.getName().length() + field.getValue().length() + ": \r\n".length();
                if (headerBytes > MAX_HEADERS || ++fields > MAX_HEADER_FIELDS) {
                    throw new HttpException.RuntimeException(HttpStatus.BAD_REQUEST_400);
                }
            }
        }
    }
}
