package io.rotamq.server.admin.topics;

import io.rotamq.api.ApiException;
import io.rotamq.core.admin.trace.PublishObserver;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's trees, one for each filter that was asked for. A tree counts messages only while
 * requests keep coming, and is kept a little longer for a page that was hidden. Any thread.
 *
 * <p>They observe publishes instead of subscribing. A subscriber of {@code #} would draw every
 * message across the link, hide that a topic has no subscribers, and take dead letters.
 */
final class TopicWatches implements PublishObserver {
    static final int MAX_TREES = 4;
    static final Duration COUNTING = Duration.ofSeconds(15);
    static final Duration KEPT = Duration.ofMinutes(5);

    /** A tree that was asked for so recently is on somebody's screen. */
    private static final Duration IN_USE = Duration.ofSeconds(3);

    private final LongSupplier nanos;
    private final Consumer<@Nullable PublishObserver> hook;
    private final Function<TopicFilter, TopicTree> newTree;
    private final BiConsumer<TopicFilter, TopicTree> started;

    /** The one that was asked for last is last. */
    private final Map<TopicFilter, Watch> watches = new LinkedHashMap<>();

    private volatile List<Watch> counting = List.of();

    private record Watch(TopicFilter filter, TopicTree tree, long askedAt) {}

    /**
     * @param hook installs the observer of publishes, or removes it
     * @param started told of a tree that begins to count, or does so again; must not block
     */
    TopicWatches(
            LongSupplier nanos,
            Consumer<@Nullable PublishObserver> hook,
            Function<TopicFilter, TopicTree> newTree,
            BiConsumer<TopicFilter, TopicTree> started) {
        this.newTree = newTree;
        this.nanos = nanos;
        this.hook = hook;
        this.started = started;
    }

    /** Starts the filter's tree, or keeps it counting. */
    synchronized TopicTree watch(TopicFilter filter) throws ApiException {
        Watch known = watches.remove(filter);
        if (known == null && watches.size() == MAX_TREES) {
            Watch oldest = watches.values().iterator().next();
            if (isWithin(oldest, IN_USE)) {
                throw ApiException.conflict(
                        "%d topic trees with other filters are open; close one, or use its filter"
                                .formatted(MAX_TREES));
            }
            watches.remove(oldest.filter());
        }
        TopicTree tree = known == null ? newTree.apply(filter) : known.tree();
        watches.put(filter, new Watch(filter, tree, nanos.getAsLong()));
        expire();
        if (known == null || !isWithin(known, COUNTING)) {
            started.accept(filter, tree);
        }
        return tree;
    }

    /** Applies the deadlines, and returns whether any tree is left. */
    synchronized boolean expire() {
        watches.values().removeIf(each -> !isWithin(each, KEPT));
        counting = watches.values().stream().filter(each -> isWithin(each, COUNTING)).toList();
        hook.accept(counting.isEmpty() ? null : this);
        return !watches.isEmpty();
    }

    private boolean isWithin(Watch watch, Duration time) {
        return nanos.getAsLong() - watch.askedAt() < time.toNanos();
    }

    @Override
    public boolean wants(TopicName topic) {
        for (Watch each : counting) {
            if (each.filter().matches(topic)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void published(TopicName topic, byte[] payload, boolean retain) {
        for (Watch each : counting) {
            if (each.filter().matches(topic)) {
                each.tree().count(topic.toString(), payload, retain, System.currentTimeMillis());
            }
        }
    }
}
