package io.rotamq.core.job.deadletter.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.durablegroup.DeadLetters;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Which dead letters are meant. An empty part admits all.
 *
 * @param text in any case, in the letter's ids, topic, key, publisher, worker, error or payload
 * @param cause as {@link DeadLetterCause#of} gives it; one that ends with a colon is a prefix
 * @param job the id of the job
 * @param origin the job's place as {@code STREAM/PARTITION/OFFSET}, for letters that an earlier
 *     release wrote without its id
 */
public record DeadLetterFilter(String text, String cause, String job, String origin) {
    public static final DeadLetterFilter NONE = new DeadLetterFilter("", "", "", "");

    public DeadLetterFilter {
        text = text.toLowerCase(Locale.ROOT);
    }

    boolean matches(StoredDeadLetter letter, String id) {
        return (job.isEmpty() || isOfJob(letter))
                && (cause.isEmpty() || hasCause(DeadLetterCause.of(letter.error())))
                && (text.isEmpty() || hasText(letter, id));
    }

    private boolean hasCause(String actual) {
        return cause.endsWith(":") ? actual.startsWith(cause) : actual.equals(cause);
    }

    private boolean isOfJob(StoredDeadLetter letter) {
        Map<String, String> added = letter.added();
        return letter.jobId() != null
                ? job.equals(letter.jobId())
                : origin.equals(
                        added.get(DeadLetters.ORIGINAL_STREAM)
                                + "/"
                                + added.get("original-partition")
                                + "/"
                                + added.get("original-offset"));
    }

    private boolean hasText(StoredDeadLetter letter, String id) {
        return Stream.of(
                        id,
                        letter.jobId(),
                        letter.topic().toString(),
                        letter.added().get(Catalog.ORIGINAL_KEY),
                        letter.publisher(),
                        letter.added().get("dead-letter-consumer"),
                        letter.error(),
                        new String(letter.record().payload(), UTF_8))
                .anyMatch(field -> field != null && field.toLowerCase(Locale.ROOT).contains(text));
    }

    Encoder writeTo(Encoder out) {
        return out.text(text).text(cause).text(job).text(origin);
    }

    static DeadLetterFilter read(Decoder in) {
        return new DeadLetterFilter(in.text(), in.text(), in.text(), in.text());
    }
}
