package io.rotamq.api.http;

import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http.UriCompliance.Violation;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * HTTP/1.1 with a long request line and short headers. Jetty has one limit for both, within which a
 * stranger could make it hold a hundred thousand header objects for each connection.
 */
final class BoundedConnections extends HttpConnectionFactory {
    /**
     * Room for a topic filter and a share name of the greatest length, each byte as {@code %XX}.
     */
    private static final int MAX_REQUEST_LINE = 512 * 1024;

    private static final int MAX_HEADERS = 16 * 1024;

    BoundedConnections() {
        super(configuration());
    }

    private static HttpConfiguration configuration() {
        HttpConfiguration http = new HttpConfiguration();
        http.setRequestHeaderSize(MAX_REQUEST_LINE + MAX_HEADERS);
        http.setSendServerVersion(false);
        http.setHeaderCacheSize(0); // it is large, and each connection would have one
        http.setHeaderCacheCaseSensitive(true);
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
        return configure(
                new Bounded(getHttpConfiguration(), connector, endPoint), connector, endPoint);
    }

    private static final class Bounded extends HttpConnection {
        Bounded(HttpConfiguration configuration, Connector connector, EndPoint endPoint) {
            super(configuration, connector, endPoint);
        }

        @Override
        protected RequestHandler newRequestHandler() {
            return new Counter();
        }

        private final class Counter extends RequestHandler {
            private int headerBytes;

            @Override
            public void startRequest(String method, String uri, HttpVersion version) {
                headerBytes = 0;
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
                if (headerBytes > MAX_HEADERS) {
                    throw new HttpException.RuntimeException(HttpStatus.BAD_REQUEST_400);
                }
            }
        }
    }
}
