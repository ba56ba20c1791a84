package io.rotamq.server.cluster.replication;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node without replicas from going back to a former data directory unawares, which would
 * revive ended sessions and hide all that it has acknowledged since. Each directory has a number,
 * and etcd has the highest that the node has run with.
 */
final class DataDirectoryGuard {
    /** Of its keys, within {@code cluster.prefix}. */
    static final String PREFIX = "disks/";

    /** In the data directory. The command that rebuilds a node moves it aside with the store. */
    private static final String FILE = "store.number";

    /** A node without replicas also starts while etcd is down. */
    private static final long ETCD_MILLIS = 6_000;

    private static final long UNKNOWN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryGuard.class);

    private DataDirectoryGuard() {}

    /**
     * Records this directory as the node's latest; blocks.
     *
     * @param registry with {@link #PREFIX} after the cluster's, and not yet watched
     * @param now wall-clock milliseconds, so that a number given without etcd is still the highest
     * @throws IOException if the node has run with a later directory
     */
    static void check(Registry registry, String node, Path store, long now) throws IOException {
        Path file = store.toAbsolutePath().resolveSibling(FILE);
        long latest = latest(registry, node);
        long own = Files.exists(file) ? number(Files.readString(file)) : 0;
        if (own == 0) {
            own = Math.max(now, latest + 1);
            DurableFiles.write(file, own + "\n");
        }
        if (own < latest) {
            throw new IOException(
                    "%s is outdated: %s has run with another data directory since. Start the node with that directory. To go back to this one, without what the other holds, remove %s"
                            .formatted(file.getParent(), node, file));
        }
        if (own > latest && latest > 0) {
            LOG.warn(
                    "The cluster knows {} with another data directory, which {} now replaces. If"
                            + " you did not mean to replace its disk, stop the node and check"
                            + " node.data",
                    node,
                    file.getParent());
        }
        if (own > latest && latest != UNKNOWN) {
            record(registry, node, own);
        }
    }

    /** 0 if it is damaged. */
    private static long number(String text) {
        return text.strip().matches("\\d{1,18}") ? Long.parseLong(text.strip()) : 0;
    }

    /** 0 if etcd has none. */
    private static long latest(Registry registry, String node) {
        CompletableFuture<Long> found = new CompletableFuture<>();
        registry.watch(
                new Registry.Watcher() {
                    @Override
                    public void snapshot(List<Registry.Entry> entries, long revision) {
                        found.complete(
                                entries.stream()
                                        .filter(entry -> entry.key().equals(node))
                                        .map(entry -> number(entry.value()))
                                        .findAny()
                                        .orElse(0L));
                    }

                    @Override
                    public void changed(List<Registry.Change> changes, long revision) {}

                    @Override
                    public void outdated(String reason) {}

                    @Override
                    public void leaseLost() {}
                });
        return found.completeOnTimeout(UNKNOWN, ETCD_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    /** If the write fails, the next start repeats it. */
    private static void record(Registry registry, String node, long number) {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        registry.write(
                Registry.Write.put(node, Long.toString(number), false),
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        answered.complete(true);
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry present) {
                        answered.complete(false);
                    }

                    @Override
                    public void failed(String reason) {
                        answered.complete(false);
                    }
                });
        if (!answered.completeOnTimeout(false, ETCD_MILLIS, TimeUnit.MILLISECONDS).join()) {
            LOG.warn("etcd has not recorded that {} runs with this data directory", node);
        }
    }
}
