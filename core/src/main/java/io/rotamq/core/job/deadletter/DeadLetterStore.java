package io.rotamq.core.job.deadletter;

import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.DeadLetterSink.Outcome;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.StreamMatcher;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Appends dead letters to the {@linkplain DefaultDeadLetters default stream}. They are not routed,
 * so a subscriber of {@code $SYS/#} sees no group's jobs. Any thread.
 */
public final class DeadLetterStore {
    private static final UserProperty FROM_THIS_STORE =
            new UserProperty("original-topic", DefaultDeadLetters.TOPIC.toString());

    private final Streams streams;

    /** What waits for the stream's creation. Guarded by its own monitor. */
    private final List<Runnable> waiting = new ArrayList<>();

    /** Letters that waited for the creation and are not written yet; later ones follow them. */
    private final AtomicInteger deferred = new AtomicInteger();

    public DeadLetterStore(Streams streams) {
        this.streams = streams;
    }

    /** Call once streams are open; {@code bytes} bounds the letters that await a decision. */
    public void enable(long bytes) {
        streams.deadLetterBytes(bytes);
    }

    /** The stream's name, even before it exists; empty on a node without storage. */
    public Optional<String> name() {
        return streams.deadLetterBytes() == 0
                ? Optional.empty()
                : Optional.of(
                        streams.catalog()
                                .capturing(DefaultDeadLetters.TOPIC)
                                .map(each -> each.name())
                                .orElse(DefaultDeadLetters.NAME));
    }

    /** Calls {@code done} once on that shard, after the commit. */
    public void append(DeadLetter letter, int shard, Consumer<Outcome> done) {
        if (streams.deadLetterBytes() == 0 || hasBeenHere(letter)) {
            done.accept(Outcome.UNMATCHED);
        } else if (deferred.get() == 0 && exists()) {
            write(letter, shard, done);
        } else {
            deferred.incrementAndGet();
            Runnable write =
                    () -> {
                        deferred.decrementAndGet();
                        write(letter, shard, done);
                    };
            afterCreation(() -> streams.host().loop(shard).execute(write));
        }
    }

    private boolean exists() {
        return streams.catalog().capturing(DefaultDeadLetters.TOPIC).isPresent();
    }

    /** Keeping it again would loop, through the durable group that reads this stream. */
    private static boolean hasBeenHere(DeadLetter letter) {
        return letter.isRepeated()
                && (letter.original().topic().equals(DefaultDeadLetters.TOPIC)
                        || UserProperties.decode(letter.original().properties())
                                .contains(FROM_THIS_STORE));
    }

    private void write(DeadLetter letter, int shard, Consumer<Outcome> done) {
        Stream stream = new StreamMatcher(streams).match(DefaultDeadLetters.TOPIC);
        if (stream == null) {
            done.accept(Outcome.REFUSED);
            return;
        }
        String key = letter.subscription();
        byte[] record =
                StreamRecord.encode(
                        letter.toPublish(DefaultDeadLetters.TOPIC), DeadLetter.CLIENT_ID, key, 0);
        StreamRecord.exempt(record);
        stream.append(
                key,
                record,
                shard,
                stored -> done.accept(stored ? Outcome.PUBLISHED : Outcome.REFUSED));
    }

    /** Also runs the action if the stream cannot be created now. */
    private void afterCreation(Runnable action) {
        synchronized (waiting) {
            waiting.add(action);
            if (waiting.size() > 1) {
                return;
            }
        }
        if (exists()) {
            resume();
            return;
        }
        try {
            streams.change(DefaultDeadLetters::addTo, Callback.of(_ -> resume(), _ -> resume()));
        } catch (StreamException e) {
            resume();
        }
    }

    private void resume() {
        synchronized (waiting) {
            waiting.forEach(Runnable::run); // each only posts a task
            waiting.clear();
        }
    }
}
