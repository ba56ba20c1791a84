package io.rotamq.core.rule;

import io.rotamq.core.cluster.Cluster.RecordListener;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.Registry.Entry;
import io.rotamq.core.registry.Registry.Write;
import io.rotamq.core.registry.RegistryKey;
import io.rotamq.mqtt.Internal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of share groups that hold in the whole cluster, and how they change. What the registry
 * has is the truth; a change counts when the registry has it. A rule that was written later is
 * asked earlier, by the revisions of the registry and so on all nodes alike.
 *
 * <p>A mark in the registry says that it has the rules. Where it is missing – the cluster is new,
 * or the registry lost its data – each node that has rules brings them, without replacing any that
 * is there, and puts the mark behind them. Where it is, a node's own rules from earlier count for
 * nothing.
 *
 * <p>Any thread; everything under the monitor, but for what others are told.
 */
@Internal
public final class RuleStore implements RecordListener {
    /** How often a rule may be contended for before a change of it is given up. */
    private static final int TRIES = 16;

    private static final String MARK = new RegistryKey.OfRules().text();

    private final String self;
    private final Registry registry;
    private final Map<String, Known> known = new HashMap<>();
    private Runnable listener = () -> {};
    private List<Rule> own = List.of();
    private @Nullable Bringing bringing;
    private boolean told;
    private boolean marked;

    /** The latest that the registry told of itself. */
    private long watched;

    public RuleStore(String self, Registry registry) {
        this.self = self;
        this.registry = registry;
    }

    /**
     * What is known of a rule.
     *
     * @param rule null if it was removed at that revision
     */
    private record Known(long revision, String key, @Nullable Rule rule) {
        static final Comparator<Known> BY_AGE =
                Comparator.comparingLong(Known::revision).thenComparing(Known::key);
    }

    /** What a rule shall say, given what it says now; null if there is, or shall be, none. */
    @FunctionalInterface
    public interface Change {
        @Nullable Map<String, String> of(@Nullable Map<String, String> present);
    }

    /** What became of a {@link Change}; one of the methods is called, once; must not wait. */
    public interface Changed {
        /** The registry has it, and {@link RuleStore#rules} too. */
        void changed();

        /** There was no such rule, and none was wanted. */
        void unchanged();

        /** Nothing was changed. */
        void refused(String reason);

        /** It is not known whether it was changed. */
        void failed(String reason);
    }

    /**
     * The rules that this node had before it hears the registry, the oldest first, and who is told
     * on the registry's thread that there are others. Before the node joins the cluster.
     */
    public synchronized void begin(List<Rule> earlier, Runnable hearer) {
        own = List.copyOf(earlier);
        listener = hearer;
    }

    /** All rules, the oldest first; null while they are not known. */
    public synchronized @Nullable List<Rule> rules() {
        return isAgreed() ? current() : null;
    }

    private boolean isAgreed() {
        return told && bringing == null;
    }

    private List<Rule> current() {
        return known.values().stream()
                .sorted(Known.BY_AGE)
                .map(Known::rule)
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void snapshot(List<Entry> entries, long revision) {
        Bringing begun = null;
        synchronized (this) {
            List<Rule> mine = isAgreed() ? current() : own;
            take(entries, revision);
            told = true;
            if (marked || mine.isEmpty()) {
                bringing = null;
            } else {
                own = mine;
                begun = new Bringing(mine);
                bringing = begun;
            }
        }
        if (begun == null) {
            listener.run();
        } else {
            begun.next();
        }
    }

    private void take(List<Entry> entries, long revision) {
        if (revision < watched) {
            known.clear(); // it began anew: its revisions say nothing of what was
        }
        watched = revision;
        known.values().removeIf(each -> each.revision() <= revision);
        marked = false;
        for (Entry entry : entries) {
            learn(entry);
        }
    }

    private void learn(Entry entry) {
        switch (RegistryKey.parse(entry.key())) {
            case RegistryKey.OfRule key ->
                    learn(entry.key(), entry.revision(), Rule.of(key, entry.value()));
            case RegistryKey.OfRules() -> marked = true;
            case null, default -> {}
        }
    }

    /** What is newer stays: answers and changes come on different threads. */
    private void learn(String key, long revision, @Nullable Rule rule) {
        known.merge(
                key,
                new Known(revision, key, rule),
                (before, now) -> now.revision() >= before.revision() ? now : before);
    }

    @Override
    public void changed(List<Registry.Change> changes, long revision) {
        boolean agreed;
        synchronized (this) {
            watched = Math.max(watched, revision);
            for (Registry.Change change : changes) {
                switch (change) {
                    case Registry.Change.Written(Entry entry) -> learn(entry);
                    case Registry.Change.Removed(String key) -> removed(key, revision);
                }
            }
            agreed = isAgreed();
        }
        if (agreed) {
            listener.run();
        }
    }

    private void removed(String key, long revision) {
        if (key.equals(MARK)) {
            marked = false;
        } else {
            learn(key, revision, null);
        }
    }

    @Override
    public void tick(long now) {
        Bringing stuck;
        synchronized (this) {
            stuck = bringing;
        }
        if (stuck != null) {
            stuck.retry(now);
        }
    }

    /** Gives the registry the rules of this node, one after the other, and the mark. */
    private final class Bringing implements Registry.Answer {
        private static final long PAUSE = 1_000;

        private final List<Rule> all;
        private int done;
        private boolean failed;
        private long nextTry;

        Bringing(List<Rule> all) {
            this.all = all;
        }

        void next() {
            Write write;
            synchronized (RuleStore.this) {
                if (bringing != this) {
                    return;
                }
                write = done < all.size() ? bring(all.get(done)) : mark();
            }
            registry.write(write, this);
        }

        private Write bring(Rule rule) {
            return new Write(rule.key(), rule.value(), Registry.ABSENT, false);
        }

        void retry(long now) {
            synchronized (RuleStore.this) {
                if (!failed || now < nextTry) {
                    return;
                }
                failed = false;
                nextTry = now + PAUSE;
            }
            next();
        }

        @Override
        public void written(long revision) {
            synchronized (RuleStore.this) {
                if (bringing == this && done < all.size()) {
                    Rule rule = all.get(done);
                    learn(rule.key(), revision, rule);
                }
            }
            follow();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            synchronized (RuleStore.this) {
                if (bringing == this && present != null) {
                    learn(present);
                }
            }
            follow();
        }

        @Override
        public void failed(String reason) {
            synchronized (RuleStore.this) {
                failed = true;
            }
        }

        private void follow() {
            boolean over;
            synchronized (RuleStore.this) {
                if (bringing != this) {
                    return;
                }
                over = done++ == all.size();
                if (over) {
                    marked = true;
                    bringing = null;
                }
            }
            if (over) {
                listener.run();
            } else {
                next();
            }
        }
    }

    private Write mark() {
        return new Write(MARK, "by=" + self, Registry.ABSENT, false);
    }

    /** Changes the rule of these patterns, or makes it, or removes it. */
    public void change(String share, String filter, Change change, Changed changed) {
        String problem = null;
        boolean first;
        synchronized (this) {
            first = !marked;
            if (!told) {
                problem = "the rules in etcd are not known yet";
            } else if (bringing != null) {
                problem = "the rules of this node are on their way to etcd";
            }
        }
        if (problem != null) {
            changed.refused(problem);
            return;
        }
        Attempt attempt = new Attempt(share, filter, change, changed);
        if (first) {
            registry.write(mark(), new Marking(attempt));
        } else {
            attempt.begin();
        }
    }

    /** Before the first rule: so that no node brings old ones on top of it. */
    private record Marking(Attempt attempt) implements Registry.Answer {
        @Override
        public void written(long revision) {
            attempt.begin();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            attempt.begin();
        }

        @Override
        public void failed(String reason) {
            attempt.changed.refused(reason);
        }
    }

    /** One change under way. */
    private final class Attempt implements Registry.Answer {
        private final String share;
        private final String filter;
        private final String key;
        private final Change change;
        private final Changed changed;
        private @Nullable Rule wanted;
        private int tries = TRIES;

        Attempt(String share, String filter, Change change, Changed changed) {
            this.share = share;
            this.filter = filter;
            this.key = Rule.key(share, filter);
            this.change = change;
            this.changed = changed;
        }

        void begin() {
            registry.read(
                    key,
                    new Registry.Reading() {
                        @Override
                        public void found(@Nullable Entry entry) {
                            Attempt.this.found(entry);
                        }

                        @Override
                        public void failed(String reason) {
                            changed.refused(reason);
                        }
                    });
        }

        private void found(@Nullable Entry present) {
            Map<String, String> texts =
                    change.of(present == null ? null : Rule.of(parsed(), present.value()).texts());
            if (present == null && texts == null) {
                changed.unchanged();
                return;
            }
            wanted = texts == null ? null : new Rule(share, filter, texts);
            registry.write(
                    new Write(
                            key,
                            wanted == null ? null : wanted.value(),
                            present == null ? Registry.ABSENT : present.revision(),
                            false),
                    this);
        }

        private RegistryKey.OfRule parsed() {
            return new RegistryKey.OfRule(share, filter);
        }

        @Override
        public void written(long revision) {
            synchronized (RuleStore.this) {
                learn(key, revision, wanted);
            }
            changed.changed();
        }

        @Override
        public void conflicted(@Nullable Entry present) {
            if (tries-- == 0) {
                changed.refused("others change the same rule all the time");
            } else {
                found(present);
            }
        }

        @Override
        public void failed(String reason) {
            changed.failed(reason);
        }
    }
}
