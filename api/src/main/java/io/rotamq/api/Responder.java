package io.rotamq.api;

import io.rotamq.api.http.Exchange;
import java.io.IOException;

/** The result of a route that sets its own status or headers, or streams its body. */
@FunctionalInterface
public interface Responder {
    void respond(Exchange exchange) throws ApiException, IOException;
}
