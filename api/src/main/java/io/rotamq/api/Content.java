package io.rotamq.api;

import io.rotamq.api.http.Exchange;
import java.io.IOException;

/** A response body with its media type. */
public record Content(String type, byte[] body) implements Responder {
    @Override
    public void respond(Exchange exchange) throws IOException {
        exchange.send(type, body);
    }
}
