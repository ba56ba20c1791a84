package io.rotamq.core.source;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The share groups of a node that have a source, by {@code $share/name/filter}. Any thread. */
public final class GroupSources {
    private final Map<String, GroupSource> sources = new ConcurrentHashMap<>();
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

    /** Rises after every change. */
    public long epoch() {
        return epoch.get();
    }

    public boolean feeds(String group) {
        return sources.containsKey(group);
    }

    public void membersChanged(String group) {
        GroupSource source = sources.get(group);
        if (source != null) {
            source.membersChanged();
        }
    }

    public void creditAvailable(String group) {
        GroupSource source = sources.get(group);
        if (source != null) {
            source.creditAvailable();
        }
    }
}
