package io.rotamq.server.security.ban;

import io.rotamq.server.api.Answers;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.NodeQuery;
import io.rotamq.server.api.Nodes;
import io.rotamq.server.security.record.AccessStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges bans as releases without access records do, while such a node runs. Thread-safe. */
final class OlderNodeExchange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OlderNodeExchange.class);
    private static final long PULL_SECONDS = 2;

    private final Bans bans;
    private final AccessStore store;
    private final NodeQuery<String, BanList> fetch;
    private final NodeQuery<BanList, Boolean> push;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-bans").daemon().factory());

    record BanList(List<Ban> bans) {}

    OlderNodeExchange(Bans bans, AccessStore store, Nodes nodes, boolean clustered) {
        this.bans = bans;
        this.store = store;
        this.fetch =
                nodes.register(
                        "bans",
                        String.class,
                        BanList.class,
                        known -> new BanList(known.equals(digest()) ? List.of() : bans.all()));
        this.push =
                nodes.register(
                        "store-bans",
                        BanList.class,
                        Boolean.class,
                        changes -> {
                            bans.merge(changes.bans());
                            store.awaitSaved();
                            return true;
                        });
        if (clustered) {
            var _ = timer.scheduleWithFixedDelay(this::tick, 0, PULL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Returns the nodes that did not confirm it. */
    List<String> push(Ban ban) throws ApiException {
        return push.askAll(new BanList(List.of(ban))).unreachable();
    }

    /** Takes what the other nodes know; returns those that did not answer. */
    List<String> pull() throws ApiException {
        Answers<BanList> answers = fetch.askAll(digest());
        answers.byNode().values().forEach(list -> bans.merge(list.bans()));
        return answers.unreachable();
    }

    private void tick() {
        try {
            if (!store.olderNodes().isEmpty()) {
                pull();
            }
        } catch (ApiException | RuntimeException e) { // it would cancel the schedule
            LOG.warn("Fetching the bans of other nodes failed: {}", e.getMessage());
        }
    }

    private String digest() {
        return UUID.nameUUIDFromBytes(bans.all().toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
