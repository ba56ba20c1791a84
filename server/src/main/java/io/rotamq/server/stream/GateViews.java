package io.rotamq.server.stream;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The figures and the warnings of a stream's {@code deduplicate} and {@code sequence}. */
public final class GateViews {
    private GateViews() {}

    static Map<String, Long> figures(StreamStatus stream) {
        Map<String, Long> view = new LinkedHashMap<>();
        stream.gate().forEach((figure, value) -> view.put(figure.label().replace('_', '-'), value));
        return view;
    }

    /** What needs attention, each with its fix. */
    public static List<Problem> problems(StreamStatus stream) {
        String name = stream.definition().name();
        GateOptions.Deduplicate deduplicate = stream.definition().gate().deduplicate();
        GateOptions.Sequence sequence = stream.definition().gate().sequence();
        List<Problem> found = new ArrayList<>();
        long stopped = get(stream, GateFigure.STOPPED_KEYS);
        if (stopped > 0) {
            found.add(
                    new Problem(
                            "keys_stopped",
                            "Stream %s has stopped %d %s at a gap"
                                    .formatted(name, stopped, stopped == 1 ? "key" : "keys"),
                            "List and skip the gaps with rotamq streams gaps " + name));
        }
        if (get(stream, GateFigure.FULL_PARTITIONS) > 0) {
            found.add(
                    new Problem(
                            "stream_limit",
                            "Stream %s refuses publishes, because it holds as many parked messages or ids as it may"
                                    .formatted(name),
                            "Skip its gaps, or shorten deduplicate.window; the event"
                                    + " stream_limit_reached in the log names the limit"));
        }
        if (sequence != null && get(stream, GateFigure.REJECTING_PARTITIONS) > 0) {
            found.add(
                    new Problem(
                            "messages_rejected",
                            "Stream %s has rejected %d late, %d conflicting and %d unreadable messages"
                                    .formatted(
                                            name,
                                            get(stream, GateFigure.LATE),
                                            get(stream, GateFigure.CONFLICTS),
                                            get(stream, GateFigure.UNREADABLE)),
                            "They are stored under %s. Check the source %s, and give devices that restart their numbers a generation"
                                    .formatted(sequence.rejectedTopic(), sequence.number())));
        }
        if (deduplicate != null
                && get(stream, GateFigure.WITHOUT_ID) > 0
                && get(stream, GateFigure.IDS) == 0) {
            found.add(
                    new Problem(
                            "ids_missing",
                            "Stream %s remembers no id, and has had %d messages without one in %s"
                                    .formatted(
                                            name,
                                            get(stream, GateFigure.WITHOUT_ID),
                                            deduplicate.id()),
                            "Send an id, or correct the source with rotamq streams update %s --deduplicate SOURCE"
                                    .formatted(name)));
        }
        return found;
    }

    private static long get(StreamStatus stream, GateFigure figure) {
        return stream.gate().getOrDefault(figure, 0L);
    }
}
