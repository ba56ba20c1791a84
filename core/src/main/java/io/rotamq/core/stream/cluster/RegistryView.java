package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.catalog.ClusterCatalog;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The registered nodes and the catalog's entry, in the registry's order. So a node that registers
 * after a declaration sees it before its own registration. Applied on the first shard.
 */
final class RegistryView implements Cluster.RecordListener {
    private static final String NODE_PREFIX = new RegistryKey.OfNode("").text();

    private final EventLoop loop;
    private final ClusterCatalog catalog;
    private final Runnable changed;
    private final Map<String, Long> incarnations = new ConcurrentSkipListMap<>();
    private long revision;

    RegistryView(EventLoop loop, ClusterCatalog catalog, Runnable changed) {
        this.loop = loop;
        this.catalog = catalog;
        this.changed = changed;
    }

    /** Any thread. */
    Set<String> nodes() {
        return incarnations.keySet();
    }

    boolean isRegistered(String node, long incarnation) {
        return Objects.equals(incarnations.get(node), incarnation);
    }

    long revision() {
        return revision;
    }

    @Override
    public void snapshot(List<Registry.Entry> entries, long at) {
        List<Registry.Entry> relevant =
                entries.stream().filter(each -> isRelevant(each.key())).toList();
        post(
                at,
                () -> {
                    incarnations.clear();
                    catalog.watched(null);
                    relevant.forEach(each -> apply(each.key(), each.value()));
                });
    }

    @Override
    public void changed(List<Registry.Change> changes, long at) {
        List<Registry.Change> relevant =
                changes.stream().filter(each -> isRelevant(each.key())).toList();
        if (!relevant.isEmpty()) {
            post(at, () -> relevant.forEach(this::apply));
        }
    }

    @Override
    public boolean isRestored() {
        return !catalog.isRegistryBehind();
    }

    private void post(long at, Runnable update) {
        loop.execute(() -> {
            update.run();
            revision = at;
            changed.run();
        });
    }

    private static boolean isRelevant(String key) {
        return key.equals(CatalogVersion.KEY) || key.startsWith(NODE_PREFIX);
    }

    private void apply(Registry.Change change) {
        apply(
                change.key(),
                change instanceof Registry.Change.Written(var entry) ? entry.value() : null);
    }

    private void apply(String key, @Nullable String value) {
        if (key.equals(CatalogVersion.KEY)) {
            catalog.watched(value);
        } else if (RegistryKey.parse(key) instanceof RegistryKey.OfNode(String node)) {
            incarnations.compute(
                    node, (_, _) -> value == null ? null : NodeRecord.parse(value).incarnation());
        }
    }
}
