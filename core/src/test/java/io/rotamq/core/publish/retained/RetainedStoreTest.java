package io.rotamq.core.publish.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.publish.retained.RetainedStore.Outcome;
import io.rotamq.core.publish.retained.RetainedVersions.Stamp;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.RetainedRecord;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Which change of a topic a node of a cluster keeps, within its bounds. */
class RetainedStoreTest {
    private static final CoreSettings.Limits TWO =
            new CoreSettings.Limits(1 << 20, 100, 1_000, 100, 100, 2, 1 << 20, 1_000);

    private long now = 1_000;
    private final RetainedVersions versions = new RetainedVersions("n1", () -> now);
    private final RetainedStore store = new RetainedStore(TWO, 1, versions);

    private static Message message(String topic, String payload) {
        byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
        TopicName name = TopicName.of(topic);
        Publish publish = new Publish(name, bytes, 1, true, false, 0, -1, Publish.NO_PROPERTIES);
        return new Message(publish, new Publisher("p"), 1, 1);
    }

    private Outcome apply(String topic, String payload, long time, String node) {
        return store.apply(message(topic, payload), new Version(time, node), null);
    }

    private List<String> all() {
        List<String> all = new ArrayList<>();
        TopicFilter every = Objects.requireNonNull(TopicFilter.parse("#"));
        store.matching(every)
                .advance(
                        Integer.MAX_VALUE,
                        Integer.MAX_VALUE,
                        m -> all.add(new String(m.publish().payload(), StandardCharsets.UTF_8)));
        return all;
    }

    @Test
    void anOlderChangeThatArrivesLaterIsNotTaken() {
        assertThat(apply("t", "new", 10, "n2")).isEqualTo(Outcome.APPLIED);
        assertThat(apply("t", "old", 9, "n3")).isEqualTo(Outcome.STALE);
        assertThat(apply("t", "other", 10, "n1")).isEqualTo(Outcome.STALE);
        assertThat(apply("t", "new", 10, "n2")).isEqualTo(Outcome.STALE);
        assertThat(all()).containsExactly("new");
        assertThat(apply("t", "", 10, "n3")).isEqualTo(Outcome.APPLIED);
        assertThat(apply("t", "new", 10, "n2")).isEqualTo(Outcome.STALE);
        assertThat(all()).isEmpty();
        assertThat(store.bytes()).isZero();
    }

    @Test
    void aChangeMadeHereIsNewerThanAnySeenThoughTheClockIsBehind() {
        apply("t", "a", 5_000_000, "n2");
        assertThat(store.nextVersion()).isEqualTo(new Version(5_000_001, "n1"));
        assertThat(store.nextVersion()).isEqualTo(new Version(5_000_002, "n1"));
        now = 6_000_000;
        assertThat(store.nextVersion()).isEqualTo(new Version(6_000_000, "n1"));
    }

    @Test
    void whatFoundNoRoomIsToldNobodyAndTakenWhenThereIsRoom() {
        apply("a", "a", 1, "n2");
        apply("b", "b", 1, "n2");
        assertThat(apply("c", "c", 2, "n2")).isEqualTo(Outcome.FULL);
        assertThat(store.known("c")).isNull();
        assertThat(store.latest("c")).isNull();
        assertThat(store.known("", 1_000)).hasSize(2);
        assertThat(apply("c", "older", 1, "n2")).isEqualTo(Outcome.STALE);
        apply("a", "", 2, "n2");
        assertThat(store.wants("c", new Version(2, "n2"))).isTrue();
        assertThat(apply("c", "c", 2, "n2")).isEqualTo(Outcome.APPLIED);
        assertThat(store.wants("c", new Version(2, "n2"))).isFalse();
        assertThat(all()).containsExactlyInAnyOrder("b", "c");
    }

    @Test
    void digestsComeInPiecesThatMissNothing() {
        for (int i = 0; i < 50; i++) {
            apply("t" + i, "", i, "n2");
        }
        List<String> topics = new ArrayList<>();
        String after = "";
        for (var piece = store.known(after, 100); !piece.isEmpty(); ) {
            assertThat(piece.size()).isBetween(1, 3);
            piece.forEach(known -> topics.add(known.topic()));
            after = piece.getLast().topic();
            piece = store.known(after, 100);
        }
        assertThat(topics).hasSize(50).doesNotHaveDuplicates();
    }

    @Test
    void ofTooManyRemovalsTheOldestAreForgottenFirst() {
        for (int i = 0; i < 5; i++) {
            now++;
            apply("t" + (9 - i), "", i, "n2");
        }
        apply("held", "a", 0, "n2");
        List<Stamp> forgotten = versions.evictable(3);
        assertThat(forgotten.stream().map(Stamp::topic)).containsExactly("t9", "t8");
        assertThat(forgotten).allMatch(versions::isEarly);
        forgotten.forEach(stamp -> versions.set(stamp.topic(), null));
        assertThat(versions.tombstones()).isEqualTo(3);
        now += RetainedVersions.TOMBSTONE_LIFETIME + 1;
        List<Stamp> aged = versions.evictable(3);
        assertThat(aged).hasSize(3).noneMatch(versions::isEarly);
        store.purge(1, now, null);
        assertThat(versions.tombstones()).isZero();
        assertThat(versions.get("held")).isNotNull();
    }

    @Test
    void aMessageStoredByANodeThatWasAloneCountsSinceItArrived() {
        Message message = message("t", "a");
        Content content = new Content(message.publish(), "p", 1, 777, Content.NEVER);
        assertThat(store.restore(new RetainedRecord(content, null), message)).isTrue();
        assertThat(Objects.requireNonNull(store.known("t")).version())
                .isEqualTo(new Version(777, "n1"));
    }

    @Test
    void aNodeThatIsAloneHasNoUseForStoredRemovals() {
        RetainedStore alone = new RetainedStore(TWO, 1, null);
        RetainedRecord.TopicVersion mark = new RetainedRecord.TopicVersion(5, "n2", 5, false);
        RetainedRecord removal = RetainedRecord.tombstone(TopicName.of("t"), mark);
        assertThat(alone.restore(removal, message("t", ""))).isFalse();
        assertThat(alone.size()).isZero();
        Message message = message("t", "a");
        Content content = new Content(message.publish(), "p", 1, 777, Content.NEVER);
        assertThat(alone.restore(new RetainedRecord(content, mark), message)).isTrue();
        assertThat(alone.size()).isEqualTo(1);
    }
}
