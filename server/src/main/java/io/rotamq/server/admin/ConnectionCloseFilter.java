package io.rotamq.server.admin;

import io.helidon.http.HeaderValues;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;

/**
 * Closes after the response to a request with {@code Connection: close} (RFC 9112, 9.6). Helidon
 * leaves that to the client, so one that reads to the end of the stream would hang.
 */
final class ConnectionCloseFilter implements Filter {
    @Override
    public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        chain.proceed();
        // Closing with a body unread would reset the connection and could discard the response.
        if (request.headers().containsToken(HeaderValues.CONNECTION_CLOSE)
                && (!request.content().hasEntity() || request.content().consumed())) {
            throw new CloseConnectionException("the client asked for it");
        }
    }
}
