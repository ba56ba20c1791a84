package io.rotamq.core.cluster.rule;

import io.rotamq.core.cluster.Cluster.RecordListener;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide rules of share groups. The registry is authoritative, and a change takes effect
 * once it is written there. Later rules are matched first, by revision, so all nodes agree.
 *
 * <p>A marker key says that the registry has been seeded. If it is missing, because the cluster is
 * new or the registry has lost its data, each node writes those of its stored rules that are
 * absent, and then the marker. If it is present, a node's stored rules are ignored.
 *
 * <p>Thread-safe. Callbacks run outside the monitor.
 */
public final class RuleStore implements RecordListener {

    private static final String MARKER = new RegistryKey.OfRules().text();

    private final String self;
    private final Registry registry;
    private final Map<String, Version> versions = new HashMap<>();
    private Runnable listener = () -> {};
    private List<Rule> storedRules = List.of();
    private @Nullable Seeding seeding;
    private boolean hasSnapshot;
    private boolean seeded;

    /** The latest revision that the watch has reported. */
    private long watchRevision;

    public RuleStore(String self, Registry registry) {
        this.self = self;
        this.registry = registry;
    }

    /**
     * The latest known version of a rule.
     *
     * @param rule null if it was removed at that revision
     */
    private record Version(long revision, String key, @Nullable Rule rule) {
        static final Comparator<Version> BY_REVISION =
                Comparator.comparingLong(Version::revision).thenComparing(Version::key);
    }

    /** Computes a rule's new options from its current ones; null stands for no rule. */
    @FunctionalInterface
    public interface Change {
        @Nullable Map<String, String> of(@Nullable Map<String, String> present);
    }

    /** The outcome of a {@link Change}. Exactly one method is called, and it must not block. */
    public interface Changed {
        /** The change is in the registry and in {@link RuleStore#rules}. */
        void changed();

        /** The rule to remove did not exist. */
        void unchanged();

        /** Nothing was changed. */
        void refused(String reason);

        /** It is not known whether it was changed. */
        void failed(String reason);
    }

    /**
     * Must be called before the node joins the cluster.
     *
     * @param stored this node's stored rules, the oldest first
     * @param onChange runs on the registry's thread when the rules have changed
     */
    public synchronized void begin(List<Rule> stored, Runnable onChange) {
        storedRules = List.copyOf(stored);
        listener = onChange;
    }

    /** All rules, the oldest first; null while they are not known. */
    public synchronized @Nullable List<Rule> rules() {
        return isSynchronized() ? current() : null;
    }

    /** The revision of the latest change that {@link #rules} include. */
    public synchronized long revision() {
        return versions.values().stream()
                .mapToLong(Version::revision)
                .reduce(watchRevision, Math::max);
    }

    /** Whether {@link #rules} include all changes up to that revision of a rule. */
    public synchronized boolean hasWatched(long revision) {
        return watchRevision >= revision;
    }

    private boolean isSynchronized() {
        return hasSnapshot && seeding == null;
    }

    private List<Rule> current() {
        return versions.values().stream()
                .sorted(Version.BY_REVISION)
                .map(Version::rule)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void snapshot(List<Entry> entries, long revision) {
        Seeding started = null;
        synchronized (this) {
            List<Rule> local = isSynchronized() ? current() : storedRules;
            applySnapshot(entries, revision);
            hasSnapshot = true;
            if (seeded || local.isEmpty()) {
                seeding = null;
            } else {
                storedRules = local;
                started = new Seeding(local);
                seeding = started;
            }
        }
        if (started == null) {
            listener.run();
        } else {
            started.next();
        }
    }

    private void applySnapshot(List<Entry> entries, long revision) {
        if (revision < watchRevision) {
            versions.clear(); // the registry was reset, so its revisions are not comparable
        }
        watchRevision = revision;
        versions.values().removeIf(each -> each.revision() <= revision);
        seeded = false;
        for (Entry entry : entries) {
            apply(entry);
        }
    }

    private void apply(Entry entry) {
        switch (RegistryKey.parse(entry.key())) {
            case RegistryKey.OfRule key ->
                    apply(entry.key(), entry.revision(), Rule.of(key, entry.value()));
            case RegistryKey.OfRules() -> seeded = true;
            case null, default -> {}
        }
    }

    /** Keeps the higher revision, since responses and watch events can be reordered. */
    synchronized void apply(String key, long revision, @Nullable Rule rule) {
        versions.merge(
                key,
                new Version(revision, key, rule),
                (before, now) -> now.revision() >= before.revision() ? now : before);
    }

    @Override
    public void changed(List<Registry.Change> changes, long revision) {
        boolean inSync;
        synchronized (this) {
            watchRevision = Math.max(watchRevision, revision);
            for (Registry.Change change : changes) {
                switch (change) {
                    case Registry.Change.Written(Entry entry) -> apply(entry);
                    case Registry.Change.Removed(String key) -> removed(key, revision);
                }
            }
            inSync = isSynchronized();
        }
        if (inSync) {
            listener.run();
        }
    }

    private void removed(String key, long revision) {
        if (key.equals(MARKER)) {
            seeded = false;
        } else {
            apply(key, revision, null);
        }
    }

    @Override
    public void tick(long now) {
        Seeding pending;
        synchronized (this) {
            pending = seeding;
        }
        if (pending != null) {
            pending.retry(now);
        }
    }

    /** Writes this node's stored rules to the registry one by one, and then the marker. */
    private final class Seeding implements Registry.Answer {
        private static final long RETRY_MILLIS = 1_000;

        private final List<Rule> all;
        private int done;
        private boolean failed;
        private long retryAt;

        Seeding(List<Rule> all) {
            this.all = all;
        }

        void next() {
            Write write;
            synchronized (RuleStore.this) {
                if (seeding != this) {
                    return;
                }
                write = done < all.size() ? createIfAbsent(all.get(done)) : marker();
            }
            registry.write(write, this);
        }

        private Write createIfAbsent(Rule rule) {
            return new Write(rule.key(), rule.value(), Registry.ABSENT, false);
        }

        void retry(long now) {
            synchronized (RuleStore.this) {
                if (!failed || now < retryAt) {
                    return;
                }
                failed = false;
                retryAt = now + RETRY_MILLIS;
            }
            next();
        }

        @Override
        public void written(long revision) {
            synchronized (RuleStore.this) {
                if (seeding == this && done < all.size()) {
                    Rule rule = all.get(done);
                    apply(rule.key(), revision, rule);
                }
            }
            advance();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            synchronized (RuleStore.this) {
                if (seeding == this && present != null) {
                    apply(present);
                }
            }
            advance();
        }

        @Override
        public void failed(String reason) {
            synchronized (RuleStore.this) {
                failed = true;
            }
        }

        private void advance() {
            boolean finished;
            synchronized (RuleStore.this) {
                if (seeding != this) {
                    return;
                }
                finished = done++ == all.size();
                if (finished) {
                    seeded = true;
                    seeding = null;
                }
            }
            if (finished) {
                listener.run();
            } else {
                next();
            }
        }
    }

    private Write marker() {
        return new Write(MARKER, "by=" + self, Registry.ABSENT, false);
    }

    /** Creates, updates or removes the rule for these patterns. */
    public void change(String share, String filter, Change change, Changed changed) {
        String problem = null;
        boolean first;
        synchronized (this) {
            first = !seeded;
            if (!hasSnapshot) {
                problem = "the rules in etcd are not known yet";
            } else if (seeding != null) {
                problem = "the rules of this node are on their way to etcd";
            }
        }
        if (problem != null) {
            changed.refused(problem);
            return;
        }
        RuleUpdate update = new RuleUpdate(this, registry, share, filter, change, changed);
        if (first) {
            registry.write(marker(), new MarkerWrite(update, changed));
        } else {
            update.begin();
        }
    }

    /** Writes the marker before the first rule, so that no node seeds stale rules later. */
    private record MarkerWrite(RuleUpdate update, Changed changed) implements Registry.Answer {
        @Override
        public void written(long revision) {
            update.begin();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            update.begin();
        }

        @Override
        public void failed(String reason) {
            changed.refused(reason);
        }
    }
}
