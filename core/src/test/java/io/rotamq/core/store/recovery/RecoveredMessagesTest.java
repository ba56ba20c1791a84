package io.rotamq.core.store.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecoveredMessagesTest {
    private static final int MANY = 100_000;
    private static final long STARTS = 1L << 40;

    private final RecoveredMessages messages = new RecoveredMessages(() -> 0, () -> 0);

    @Test
    void findsEachOfManyByItsNumberAndNothingElse() {
        for (int i = 1; i <= MANY; i++) {
            messages.add(record(i % 2 * STARTS + i, "t", "p"));
        }
        for (int i = 1; i <= MANY; i++) {
            assertThat(number(messages.get(i % 2 * STARTS + i))).isEqualTo(i % 2 * STARTS + i);
        }
        assertThat(messages.get(0)).isNull();
        assertThat(messages.get(STARTS + 2)).isNull();
        assertThat(messages.lastArrival()).isEqualTo(STARTS + MANY - 1);
    }

    @Test
    void keepsATopicAndAPublisherOnceForAllOfTheirMessages() {
        messages.add(record(1, "a", "p"));
        messages.add(record(2, "a", "p"));
        messages.add(record(3, "b", "q"));
        Message first = Objects.requireNonNull(messages.get(1));
        Message second = Objects.requireNonNull(messages.get(2));
        Message third = Objects.requireNonNull(messages.get(3));
        assertThat(second.topic()).isSameAs(first.topic());
        assertThat(second.publisher()).isSameAs(first.publisher());
        assertThat(third.topic()).isEqualTo(TopicName.of("b"));
        assertThat(third.publisher().clientId()).isEqualTo("q");
    }

    @Test
    void tellsThoseToWhichNobodyRefers() {
        messages.add(record(1, "a", "p"));
        messages.add(record(2, "a", "p"));
        Objects.requireNonNull(Objects.requireNonNull(messages.get(1)).stored())
                .addRecoveredReference();
        List<Long> orphans = new ArrayList<>();
        messages.forEachOrphan(orphans::add);
        assertThat(orphans).containsExactly(2L);
    }

    private static long number(@Nullable Message message) {
        return Objects.requireNonNull(Objects.requireNonNull(message).stored()).id();
    }

    private static MessageRecord record(long number, String topic, String publisher) {
        Publish publish =
                new Publish(
                        TopicName.of(topic),
                        new byte[1],
                        1,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        return new MessageRecord(
                number, new Content(publish, publisher, number, 5, Content.NEVER), 0);
    }
}
