package io.rotamq.core.cluster.rule;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.rule.RuleStore.Change;
import io.rotamq.core.cluster.rule.RuleStore.Changed;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One change of a rule: a read, and a compare-and-set that is retried on conflict. */
final class RuleUpdate implements Registry.Answer {
    /** How many conflicting writes a change retries before it is refused. */
    private static final int MAX_RETRIES = 16;

    private final RuleStore store;
    private final Registry registry;
    private final String share;
    private final String filter;
    private final String key;
    private final Change change;
    private final Changed changed;
    private @Nullable Rule wanted;
    private int retriesLeft = MAX_RETRIES;

    RuleUpdate(
            RuleStore store,
            Registry registry,
            String share,
            String filter,
            Change change,
            Changed changed) {
        this.store = store;
        this.registry = registry;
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
                        RuleUpdate.this.found(entry);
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
        store.apply(key, revision, wanted);
        changed.changed();
    }

    @Override
    public void conflicted(@Nullable Entry present) {
        if (retriesLeft-- == 0) {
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
