package io.rotamq.server.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.rotamq.api.ApiException;
import io.rotamq.core.admin.trace.PublishObserver;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The bounds of a tree, and how long it lives. */
class TopicTreeTest {
    private static final byte[] VALUE = "21.5".getBytes(UTF_8);

    private final Map<String, byte[]> retained = new HashMap<>();
    private final TopicTree tree = new TopicTree(retained::get);
    private long nanos;
    private @Nullable PublishObserver observer;
    private final TopicWatches watches =
            new TopicWatches(
                    () -> nanos,
                    each -> observer = each,
                    _ -> new TopicTree(retained::get),
                    (_, _) -> {});

    @Test
    void countsAMillionTopicsExactlyAndListsOnlySome() {
        for (int i = 0; i < 1_000_000; i++) {
            tree.count("site/" + i / 1_000 + "/" + i, VALUE, false, 1);
        }
        tree.count("late/news", VALUE, false, 1);
        List<TopicRow> rows = tree.rows(Set.of("site"), null);
        assertThat(row(rows, "site").messages()).isEqualTo(1_000_000);
        assertThat(row(rows, "late").unlisted()).isOne();
        long listed = rows.stream().skip(3).mapToLong(TopicRow::messages).sum();
        assertThat(listed + requireNonNull(row(rows, "site").unlisted())).isEqualTo(1_000_000);
        assertThat(rows.size() - 3).isEqualTo(TopicTree.MAX_LEVELS / TopicTree.MAX_CHILDREN);

        Set<String> all =
                rows.stream()
                        .skip(1)
                        .map(each -> requireNonNull(each.topic()))
                        .collect(Collectors.toSet());
        assertThat(tree.rows(all, null)).hasSize(TopicTree.MAX_ROWS + 1);
    }

    @Test
    void keepsEmptyLevelsApartAndCountsAnOverlongTopicAtItsBranch() {
        for (String topic : List.of("/a", "a/", "a", "a/" + "x".repeat(60_000))) {
            tree.count(topic, VALUE, false, 1);
        }
        List<TopicRow> rows = tree.rows(Set.of("", "a"), null);
        assertThat(rows)
                .extracting(TopicRow::topic)
                .containsExactlyInAnyOrder(null, "", "/a", "a", "a/");
        assertThat(row(rows, "a").messages()).isEqualTo(3);
        assertThat(row(rows, "a").unlisted()).isOne();
    }

    @Test
    void cutsValuesBetweenCharactersAndWithinItsBudget() {
        byte[] large = ("x" + "é".repeat(50_000)).getBytes(UTF_8);
        IntStream.range(0, 200).forEach(i -> tree.count("t" + i, large, false, 1));
        TopicRow.Value first = requireNonNull(row(tree.rows(Set.of(), "t0"), "t0").last());
        assertThat(first.payload()).isEqualTo("x" + "é".repeat(TopicTree.MAX_VALUE_BYTES / 2 - 1));
        assertThat(first.bytes()).isEqualTo(large.length);
        assertThat(first.complete()).isFalse();
        assertThat(requireNonNull(row(tree.rows(Set.of(), "t199"), "t199").last()).payload())
                .hasSize(TopicTree.PREVIEW_BYTES / 2);
    }

    @Test
    void aRetainedMessageNeitherCountsNorReplacesALiveValue() {
        tree.count("t", VALUE, false, 7);
        retained.put("t", new byte[1]);
        tree.addRetained("t");
        TopicRow row = row(tree.rows(Set.of(), null), "t");
        assertThat(row.messages()).isOne();
        assertThat(requireNonNull(row.last()).payload()).isEqualTo("21.5");
    }

    @Test
    void showsAsRetainedOnlyWhatTheBrokerHoldsNow() {
        for (String topic :
                List.of("deleted/deep", "replaced", "seen", "seen-deleted", "seen-replaced")) {
            retained.put(topic, VALUE);
            tree.addRetained(topic);
            if (topic.startsWith("seen")) {
                tree.count(topic, VALUE, true, 7);
            }
        }

        retained.keySet().removeIf(topic -> topic.contains("deleted"));
        retained.replaceAll(
                (topic, old) -> topic.contains("replaced") ? "22.5".getBytes(UTF_8) : old);

        assertThat(tree.rows(Set.of("deleted"), null).stream().skip(1))
                .extracting("topic", "last.payload", "last.retained", "last.time")
                .containsExactlyInAnyOrder(
                        tuple("replaced", "22.5", true, null),
                        tuple("seen", "21.5", true, 7L),
                        tuple("seen-deleted", "21.5", false, 7L),
                        tuple("seen-replaced", "22.5", true, null));
    }

    @Test
    void observesPublishesOnlyWhileATreeIsAskedFor() throws ApiException {
        assertThat(observer).isNull();
        TopicTree first = watch("a/#");
        assertThat(requireNonNull(observer).wants(TopicName.of("a/1"))).isTrue();
        assertThat(watches.wants(TopicName.of("b"))).isFalse();
        assertThat(pass(TopicWatches.COUNTING)).isTrue();
        assertThat(observer).isNull();
        assertThat(watch("a/#")).isSameAs(first);
        assertThat(observer).isNotNull();
        assertThat(pass(TopicWatches.KEPT)).isFalse();
        assertThat(watch("a/#")).isNotSameAs(first);
    }

    @Test
    void aFurtherFilterReplacesOnlyATreeThatNobodyLooksAt() throws ApiException {
        TopicTree used = watch("0");
        for (int i = 1; i < TopicWatches.MAX_TREES; i++) {
            watch(String.valueOf(i));
        }
        assertThatThrownBy(() -> watch("more")).hasMessageContaining("close one");
        pass(Duration.ofSeconds(4));
        watch("0");
        watch("more");
        assertThat(watch("0")).isSameAs(used);
        assertThat(watches.wants(TopicName.of("1"))).isFalse();
    }

    private TopicTree watch(String filter) throws ApiException {
        return watches.watch(requireNonNull(TopicFilter.parse(filter)));
    }

    private boolean pass(Duration time) {
        nanos += time.toNanos();
        return watches.expire();
    }

    private static TopicRow row(List<TopicRow> rows, String topic) {
        return rows.stream().filter(each -> topic.equals(each.topic())).findFirst().orElseThrow();
    }
}
