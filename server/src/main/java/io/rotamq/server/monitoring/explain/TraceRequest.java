package io.rotamq.server.monitoring.explain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.core.admin.trace.Trace;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Reads the request that starts a trace. */
final class TraceRequest {
    private static final int DEFAULT_SECONDS = 60;
    private static final int MAX_SECONDS = 3_600;
    private static final int DEFAULT_EVENTS = 1_000;
    private static final int MAX_EVENTS = 50_000;

    private TraceRequest() {}

    static Trace.Spec parse(ApiRequest request) throws ApiException, IOException {
        Map<String, String> fields =
                request.fields("client", "filter", "group", "seconds", "max-events", "payloads");
        fields.values().removeIf(String::isEmpty);
        Trace.Scope scope =
                new Trace.Scope(fields.get("client"), fields.get("filter"), fields.get("group"));
        try {
            var _ = scope.selector();
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
        String payloads = fields.getOrDefault("payloads", "false");
        return new Trace.Spec(
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()),
                System.currentTimeMillis(),
                scope,
                number(fields, "seconds", DEFAULT_SECONDS, MAX_SECONDS),
                number(fields, "max-events", DEFAULT_EVENTS, MAX_EVENTS),
                Tokens.bool(payloads)
                        .orElseThrow(
                                () -> ApiRequest.invalid("payloads", payloads, "true or false")));
    }

    private static int number(Map<String, String> fields, String name, int absent, int max)
            throws ApiException {
        String text = fields.getOrDefault(name, Integer.toString(absent));
        try {
            BigInteger value = Numbers.whole(Tokens.unquote(text));
            if (value.signum() > 0 && value.compareTo(BigInteger.valueOf(max)) <= 0) {
                return value.intValue();
            }
        } catch (Numbers.Malformed e) {
            // Refused below.
        }
        throw ApiRequest.invalid(name, text, "a whole number from 1 to " + max);
    }
}
