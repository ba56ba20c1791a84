package io.rotamq.api;

import io.rotamq.api.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/** Serves a class-path resource, which browsers revalidate by its ETag. */
record StaticFile(String type, byte[] body) implements Responder {
    private static final Pattern NAME = Pattern.compile("[\\w@./-]{1,200}");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html; charset=utf-8",
                    "css",
                    "text/css; charset=utf-8",
                    "js",
                    "text/javascript; charset=utf-8",
                    "mjs",
                    "text/javascript; charset=utf-8",
                    "json",
                    "application/json",
                    "svg",
                    "image/svg+xml",
                    "png",
                    "image/png");

    /** Trusted Types without a policy make every assignment of HTML from a string throw. */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                    + " trusted-types 'none'";

    static StaticFile read(String resource) throws ApiException, IOException {
        String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
        if (type != null && NAME.matcher(resource).matches() && !resource.contains("..")) {
            try (InputStream in = StaticFile.class.getResourceAsStream(resource)) {
                if (in != null) {
                    return new StaticFile(type, in.readAllBytes());
                }
            }
        }
        throw ApiException.notFound("there is no such file");
    }

    @Override
    public void respond(Exchange exchange) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(body);
        String tag = "\"%x-%x\"".formatted(body.length, checksum.getValue());
        exchange.header("ETag", tag)
                .header("Cache-Control", "no-cache")
                .header("Content-Security-Policy", POLICY);
        if (exchange.requestHeader("If-None-Match").equals(tag)) {
            exchange.status(304);
        } else {
            exchange.send(type, body);
        }
    }
}
