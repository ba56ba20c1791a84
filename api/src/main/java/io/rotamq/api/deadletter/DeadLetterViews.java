package io.rotamq.api.deadletter;

import io.rotamq.api.MessageViews;
import io.rotamq.api.deadletter.DeadLetterService.Letter;
import io.rotamq.core.durablegroup.DeadLetters;
import io.rotamq.core.job.deadletter.queue.DeadLetterCause;
import io.rotamq.core.job.deadletter.queue.StoredDeadLetter;
import io.rotamq.core.job.retry.FailedAttempt;
import io.rotamq.core.stream.model.Catalog;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Dead letters and failed attempts as the admin API shows them. */
public final class DeadLetterViews {
    private DeadLetterViews() {}

    /** A letter with the history of its job. */
    public static Map<String, @Nullable Object> of(Letter letter) {
        return of(letter, Integer.MAX_VALUE);
    }

    /** The same with at most so many bytes of its payload. */
    static Map<String, @Nullable Object> of(Letter letter, int maxPayload) {
        StoredDeadLetter stored = letter.stored();
        Map<String, @Nullable Object> view = new LinkedHashMap<>(original(letter, maxPayload));
        view.put("job-id", stored.jobId());
        view.put("job-time", stored.jobId() == null ? null : time(stored.jobTime()));
        view.put("error", DeadLetterCause.of(stored.error()));
        view.put("history", of(stored.attempts()));
        return view;
    }

    /** A dead letter with the topic, publisher and properties of its original. */
    private static Map<String, Object> original(Letter letter, int maxPayload) {
        StoredDeadLetter stored = letter.stored();
        Map<String, String> added = stored.added();
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("id", letter.id());
        view.put("time", Instant.ofEpochMilli(stored.record().time()).toString());
        view.put("reason", added.getOrDefault("dead-letter-reason", ""));
        view.put("detail", added.getOrDefault("dead-letter-detail", ""));
        view.put("attempts", number(added, "dead-letter-attempts"));
        view.put("consumer", added.getOrDefault("dead-letter-consumer", ""));
        view.put("topic", stored.topic().toString());
        view.put("publisher", stored.publisher());
        String stream = added.get(DeadLetters.ORIGINAL_STREAM);
        if (stream != null) {
            Map<String, Object> origin = new LinkedHashMap<>();
            origin.put("stream", stream);
            origin.put("partition", number(added, "original-partition"));
            origin.put("offset", number(added, "original-offset"));
            view.put("key", added.getOrDefault(Catalog.ORIGINAL_KEY, ""));
            view.put("origin", origin);
        }
        byte[] payload = stored.record().payload();
        MessageViews.putContent(view, stored.properties(), MessageViews.cut(payload, maxPayload));
        if (payload.length > maxPayload) {
            view.put("cut-from-bytes", payload.length);
        }
        return view;
    }

    /** A client may connect under the broker's name for dead letters, and send anything. */
    private static long number(Map<String, String> properties, String name) {
        String text = properties.getOrDefault(name, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    public static List<AttemptView> of(List<FailedAttempt> attempts) {
        return attempts.stream()
                .map(each ->
                        new AttemptView(
                                each.number(),
                                time(each.time()),
                                each.worker(),
                                each.reason().label(),
                                each.error()))
                .toList();
    }

    /** A failed attempt as the API shows it. */
    public record AttemptView(
            int attempt, String time, String worker, String reason, String error) {}

    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
