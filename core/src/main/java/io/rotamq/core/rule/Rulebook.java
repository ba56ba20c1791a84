package io.rotamq.core.rule;

import io.rotamq.core.cluster.Cluster;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The former name of {@link RuleStore}, kept so that released modules still link.
 *
 * @deprecated use {@link RuleStore}
 */
@Deprecated
public record Rulebook(RuleStore store) {
    public static final Cluster.RuleFacts NOBODY = new Cluster.RuleFacts() {};
    public static final Cluster.RecordListener NONE = Cluster.RecordListener.NONE;

    @FunctionalInterface
    public interface Change extends RuleStore.Change {}

    public interface Changed extends RuleStore.Changed {}

    public void begin(List<Rule> earlier, Runnable listener) {
        store.begin(earlier, listener);
    }

    public @Nullable List<Rule> rules() {
        return store.rules();
    }

    public void change(String share, String filter, Change change, Changed changed) {
        store.change(share, filter, change, changed);
    }
}
