package io.rotamq.server.group.sharing;

import io.rotamq.api.ApiException;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.Node;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.rule.RuleStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies sharing rules to this node's groups. Changes are serialized by the monitor, and runtime
 * rules are persisted if storage is enabled. In a cluster, a change takes effect on all nodes once
 * etcd has committed it; the local copy applies after a restart until etcd is reached.
 */
public final class NodeSharing implements Sharing {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSharing.class);

    private final Node node;
    private SharingRules configured;
    private final StoredRules stored;
    private final @Nullable ClusterRules clusterRules;
    private volatile SharingRules rules;
    private volatile List<String> ruleErrors = List.of();

    /** The rules in the local store, oldest first. */
    private List<SharingRule> persisted = List.of();

    private boolean synced;

    /** Has all nodes apply the rules of a revision; does nothing before {@link #connect}. */
    private volatile LongConsumer applyEverywhere = _ -> {};

    private NodeSharing(Node node, SharingRules configured, StoredRules stored) {
        this.node = node;
        this.configured = configured;
        this.rules = configured;
        this.stored = stored;
        RuleStore ruleStore = node.ruleStore();
        Cluster cluster = node.cluster();
        this.clusterRules =
                ruleStore == null || cluster == null
                        ? null
                        : new ClusterRules(ruleStore, cluster.membership());
    }

    /** Applies the configured rules and the stored runtime rules. Call before the shards start. */
    public static NodeSharing restored(Node node, SharingRules configured, StoredRules stored) {
        NodeSharing sharing = new NodeSharing(node, configured, stored);
        sharing.restore();
        return sharing;
    }

    private void restore() {
        persisted = stored.read();
        SharingRules all = configured.withRuntimeRules(persisted);
        apply(all);
        if (clusterRules != null) {
            clusterRules.begin(
                    persisted,
                    () -> Thread.ofVirtual().name("rotamq-rules").start(this::applyClusterRules));
        }
    }

    /** From now on a change returns only when the other nodes apply it too. */
    public void connect(Nodes nodes) {
        ClusterRules shared = clusterRules;
        Cluster cluster = node.cluster();
        if (shared == null || cluster == null) {
            return;
        }
        Duration limit = Duration.ofMillis(cluster.settings().agreementWait());
        NodeQuery<Long, Boolean> query =
                nodes.register(
                        "apply-sharing-rules",
                        Long.class,
                        Boolean.class,
                        revision -> {
                            boolean current = shared.await(revision, limit);
                            applyClusterRules();
                            return current;
                        });
        applyEverywhere =
                revision -> {
                    try {
                        var _ = query.askAll(revision, limit);
                    } catch (ApiException e) {
                        LOG.warn("Not every node has confirmed the rules: {}", e.getMessage());
                    }
                };
    }

    /** Applies the defaults and rules of a reloaded file, and keeps the runtime rules. */
    public synchronized void reconfigure(SharingRules reloaded) {
        List<SharingRule> oldestFirst = new ArrayList<>(rules.runtime().reversed());
        rules.runtimeDefault().ifPresent(oldestFirst::add);
        configured = reloaded;
        apply(reloaded.withRuntimeRules(oldestFirst));
    }

    /** Applies the cluster's current rules and stores a local copy. */
    private synchronized void applyClusterRules() {
        ClusterRules.Parsed now = clusterRules == null ? null : clusterRules.rules();
        if (now == null) {
            return;
        }
        if (!synced) {
            synced = true;
            persisted.stream()
                    .filter(rule -> !now.rules().contains(rule))
                    .forEach(NodeSharing::logDropped);
        }
        if (!now.errors().equals(ruleErrors)) {
            now.errors().forEach(LOG::warn);
            ruleErrors = now.errors();
        }
        if (now.rules().equals(persisted)) {
            return;
        }
        stored.replace(
                persisted,
                now.rules(),
                failure ->
                        LOG.warn(
                                "Cannot store the cluster's rules; a restart will use older ones"
                                        + " until etcd is reached: {}",
                                failure));
        persisted = now.rules();
        apply(configured.withRuntimeRules(persisted));
        LOG.info("Applied {} cluster-wide rules", persisted.size());
    }

    private static void logDropped(SharingRule rule) {
        LOG.warn(
                "Rule for share {} and filter {} was dropped because the cluster does not have it:"
                        + " {}",
                rule.share().pattern(),
                rule.filter().pattern(),
                rule.explicitOptions());
    }

    @Override
    public SharingRules rules() {
        return rules;
    }

    @Override
    public String problem() {
        return String.join("; ", ruleErrors);
    }

    @Override
    public void set(SharingRule rule, boolean merged)
            throws ConfigurationException, UnconfirmedChangeException {
        SharingRules before = rules;
        SharingRule change = merged ? before.keepingValuesInForce(rule) : rule;

        put(change, merged);
        if (merged) {
            for (SharingRule overtaken : before.overtakenBy(rule)) {
                put(overtaken, false);
            }
        }
        LOG.info(
                "Rule for share {} and filter {} set: {}",
                rule.share().pattern(),
                rule.filter().pattern(),
                rule.explicitOptions());
    }

    @Override
    public Sharing dryRun() {
        return copyOf(rules);
    }

    private Sharing copyOf(SharingRules original) {
        return new Sharing() {
            private SharingRules copy = original;

            @Override
            public Sharing dryRun() {
                return copyOf(copy);
            }

            @Override
            public SharingRules rules() {
                return copy;
            }

            @Override
            public void set(SharingRule rule, boolean merged) throws ConfigurationException {
                copy = copy.with(rule, merged);
            }

            @Override
            public boolean reset(Glob share, Glob filter) {
                Optional<SharingRules> without = copy.without(share, filter);
                copy = without.orElse(copy);
                return without.isPresent();
            }
        };
    }

    private void put(SharingRule rule, boolean merged)
            throws ConfigurationException, UnconfirmedChangeException {
        if (clusterRules == null) {
            setStandalone(rule, merged);
        } else {
            clusterRules.set(rule, merged);
            applyChange();
        }
    }

    /** A node that does not answer in time applies the change as soon as its watch shows it. */
    private void applyChange() {
        if (clusterRules != null) {
            applyClusterRules();
            applyEverywhere.accept(clusterRules.revision());
        }
    }

    private synchronized void setStandalone(SharingRule rule, boolean merged)
            throws ConfigurationException {
        SharingRules changed = rules.with(rule, merged);
        stored.put(changed.runtime(rule.share(), rule.filter()).orElse(rule));
        apply(changed);
    }

    @Override
    public boolean reset(Glob share, Glob filter) throws UnconfirmedChangeException {
        if (clusterRules == null
                ? !resetStandalone(share, filter)
                : !clusterRules.reset(share, filter)) {
            return false;
        }
        applyChange();
        LOG.info("Rule for share {} and filter {} reset", share.pattern(), filter.pattern());
        return true;
    }

    private synchronized boolean resetStandalone(Glob share, Glob filter) {
        Optional<SharingRules> without = rules.without(share, filter);
        if (without.isEmpty()) {
            return false;
        }
        stored.delete(share, filter);
        apply(without.get());
        return true;
    }

    private void apply(SharingRules changed) {
        node.regroup(changed);
        node.admin().permitSharing(changed.permission());
        rules = changed;
    }
}
