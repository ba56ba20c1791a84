package io.rotamq.core.cluster;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link Registry} answered to one write or reading. Thread-safe. */
public final class Outcome implements Registry.Answer, Registry.Reading {
    /** Stands for the absence of an entry. */
    private static final String NOTHING = "nothing";

    private final List<String> told = new ArrayList<>();
    private long revision;
    private @Nullable Entry entry;

    @Override
    public synchronized void written(long at) {
        revision = at;
        told.add("written");
    }

    @Override
    public synchronized void conflicted(@Nullable Entry present) {
        entry = present;
        told.add("conflicted: " + describe(present));
    }

    @Override
    public synchronized void failed(String reason) {
        told.add("failed: " + reason);
    }

    @Override
    public synchronized void found(@Nullable Entry present) {
        entry = present;
        told.add("found: " + describe(present));
    }

    private static String describe(@Nullable Entry present) {
        return present == null ? NOTHING : present.value();
    }

    public synchronized boolean isTold() {
        return !told.isEmpty();
    }

    public synchronized boolean isWritten() {
        return told.contains("written");
    }

    public synchronized boolean isFailed() {
        return told.stream().anyMatch(each -> each.startsWith("failed"));
    }

    /** Everything that was told: one thing, if all is well. */
    public synchronized List<String> told() {
        return List.copyOf(told);
    }

    public synchronized long revision() {
        return revision;
    }

    public synchronized @Nullable Entry entry() {
        return entry;
    }

    @Override
    public synchronized String toString() {
        return told.toString();
    }
}
