package io.rotamq.api;

import io.rotamq.core.admin.Outcome;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.List;

/** Turns a failed lookup or change into its HTTP error. */
public final class Refusals {
    private Refusals() {}

    public static String named(String kind, String name) {
        return kind + " \"" + Tokens.abbreviate(name) + "\"";
    }

    /** Absence is certain only if every node replied. */
    public static ApiException missing(String subject, List<String> unreachable) {
        return unreachable.isEmpty()
                ? ApiException.notFound("there is no " + subject)
                : ApiException.unavailable(
                        subject
                                + " was not found, but these nodes did not reply: "
                                + String.join(", ", unreachable));
    }

    public static void check(Outcome outcome, String subject) throws ApiException {
        switch (outcome) {
            case DONE -> {}
            case NOT_FOUND -> throw missing(subject, List.of());
            case OFFLINE -> throw ApiException.conflict(subject + " is not connected");
            case MIGRATING ->
                    throw ApiException.conflict(subject + " is moving between nodes; try again");
            case NOT_STORED ->
                    throw ApiException.unavailable(
                            "the store has failed, so a restart may undo the change to " + subject);
        }
    }

    public static ApiException of(StreamException refusal) {
        return switch (refusal.kind()) {
            case INVALID -> ApiException.badRequest(refusal.getMessage());
            case NOT_FOUND -> ApiException.notFound(refusal.getMessage());
            case CONFLICT -> ApiException.conflict(refusal.getMessage());
            case UNAVAILABLE -> ApiException.unavailable(refusal.getMessage());
        };
    }

    public static TopicFilter parseFilter(String text) throws ApiException {
        TopicFilter filter = TopicFilter.parse(text);
        if (filter == null) {
            throw ApiRequest.invalid(
                    "filter", text, "an MQTT topic filter; in a URL, + is %2B and # is %23");
        }
        return filter;
    }
}
