package io.rotamq.core.durablegroup.source;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The groups of a node that have a source, by {@code $share/name/filter}. Any thread. */
public final class GroupSources {
    private final Map<String, GroupSource> sources = new ConcurrentHashMap<>();
    private final Map<String, BacklogSink> sinks = new ConcurrentHashMap<>();
    private final Set<String> importing = ConcurrentHashMap.newKeySet();
    private final AtomicLong epoch = new AtomicLong();

    public void bind(String group, GroupSource source) {
        sources.put(group, source);
        epoch.incrementAndGet();
    }

    public void unbind(String group) {
        GroupSource source = sources.remove(group);
        epoch.incrementAndGet();
        if (source != null) {
            source.unbound();
        }
    }

    /**
     * Sets or removes the sink of a group's backlog.
     *
     * @param queues whether publishes still join the group's backlog
     */
    public void divert(String group, @Nullable BacklogSink sink, boolean queues) {
        sinks.compute(group, (_, _) -> sink);
        if (queues) {
            importing.add(group);
        } else {
            importing.remove(group);
        }
        epoch.incrementAndGet();
    }

    public @Nullable BacklogSink sink(String group) {
        return sinks.get(group);
    }

    /** Whether the group gets published messages from its stream alone. */
    public boolean isBypassed(String group) {
        return feeds(group) && !importing.contains(group);
    }

    /** Rises after every change. */
    public long epoch() {
        return epoch.get();
    }

    public boolean feeds(String group) {
        return sources.containsKey(group);
    }

    public void workersChanged(String group) {
        GroupSource source = sources.get(group);
        if (source != null) {
            source.workersChanged();
        }
    }

    public void creditAvailable(String group) {
        GroupSource source = sources.get(group);
        if (source != null) {
            source.creditAvailable();
        }
    }
}
