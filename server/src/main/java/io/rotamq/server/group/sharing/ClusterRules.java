package io.rotamq.server.group.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.rule.Rule;
import io.rotamq.core.cluster.rule.RuleStore;
import io.rotamq.server.group.sharing.Sharing.UnconfirmedChangeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide runtime rules in etcd, as {@link SharingRule}s. Thread-safe; a change blocks
 * until etcd answers or times out.
 */
final class ClusterRules {
    /** Longer than the etcd client's own timeouts. */
    private static final long TIMEOUT_SECONDS = 20;

    private final RuleStore ruleStore;
    private final Membership membership;
    private final String node;

    ClusterRules(RuleStore ruleStore, Membership membership) {
        this.ruleStore = ruleStore;
        this.membership = membership;
        this.node = membership.self();
    }

    /**
     * The cluster's rules, oldest first.
     *
     * @param errors a message for each rule that this version cannot parse
     */
    record Parsed(List<SharingRule> rules, List<String> errors) {}

    /**
     * Starts from this node's stored rules, and runs {@code onChange} after each change in etcd.
     */
    void begin(List<SharingRule> stored, Runnable onChange) {
        ruleStore.begin(
                stored.stream()
                        .map(rule ->
                                new Rule(
                                        rule.share().pattern(),
                                        rule.filter().pattern(),
                                        RuleRecord.encode(rule)))
                        .toList(),
                onChange);
    }

    /** The revision of the latest change that this node knows. */
    long revision() {
        return ruleStore.revision();
    }

    /** Waits until the watch has shown another node's change; false if it takes too long. */
    boolean await(long revision, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        long seen = membership.changes();
        while (!ruleStore.hasWatched(revision)) {
            CompletableFuture<Boolean> changed = new CompletableFuture<>();
            membership.afterChange(seen, () -> changed.complete(true));
            long left = deadline - System.nanoTime();
            if (left <= 0 || !changed.completeOnTimeout(false, left, TimeUnit.NANOSECONDS).join()) {
                return false;
            }
            seen = membership.changes();
        }
        return true;
    }

    /** Null until etcd has answered. */
    @Nullable Parsed rules() {
        List<Rule> all = ruleStore.rules();
        if (all == null) {
            return null;
        }
        List<SharingRule> rules = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (Rule each : all) {
            Map<String, String> texts = new LinkedHashMap<>(each.texts());
            texts.put("share", each.share());
            texts.put("filter", each.filter());
            try {
                rules.add(RuleRecord.decode(texts));
            } catch (ConfigurationException e) {
                errors.add(
                        "the rule for share %s and filter %s cannot be applied on this node: %s"
                                .formatted(each.share(), each.filter(), e.getMessage()));
            }
        }
        return new Parsed(rules, errors);
    }

    /**
     * @param merged whether to keep the existing rule's options that this one does not set
     */
    void set(SharingRule rule, boolean merged) throws UnconfirmedChangeException {
        change(
                rule.share(),
                rule.filter(),
                present -> {
                    Map<String, String> texts = new LinkedHashMap<>();
                    if (merged && present != null) {
                        texts.putAll(present);
                    }
                    texts.putAll(RuleRecord.encode(rule));
                    return texts;
                });
    }

    /** False if there is no such rule. */
    boolean reset(Glob share, Glob filter) throws UnconfirmedChangeException {
        return change(share, filter, present -> null);
    }

    private boolean change(Glob share, Glob filter, RuleStore.Change change)
            throws UnconfirmedChangeException {
        Outcome outcome = new Outcome();
        ruleStore.change(share.pattern(), filter.pattern(), change, outcome);
        String problem;
        try {
            return outcome.changed.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            problem = cause == null ? e.toString() : String.valueOf(cause.getMessage());
        } catch (TimeoutException e) {
            problem = unknown("no answer within " + TIMEOUT_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = unknown("interrupted");
        }
        throw new UnconfirmedChangeException(problem);
    }

    private String unknown(String reason) {
        return ("the change may or may not have taken effect: node %s got no confirmation from etcd"
                    + " (%s); check etcd (rotamq cluster status) and the rules, and repeat it if"
                    + " needed")
                .formatted(node, reason);
    }

    /** Completed on the etcd client's thread. */
    private final class Outcome implements RuleStore.Changed {
        final CompletableFuture<Boolean> changed = new CompletableFuture<>();

        @Override
        public void changed() {
            changed.complete(true);
        }

        @Override
        public void unchanged() {
            changed.complete(false);
        }

        @Override
        public void refused(String reason) {
            fail(
                    ("nothing was changed: a rule applies on all nodes of the cluster or on none,"
                         + " and node %s cannot reach etcd (%s); check etcd (rotamq cluster status;"
                         + " cluster.etcd.endpoints) and repeat the change")
                            .formatted(node, reason));
        }

        @Override
        public void failed(String reason) {
            fail(unknown(reason));
        }

        private void fail(String problem) {
            changed.completeExceptionally(new UnconfirmedChangeException(problem));
        }
    }
}
