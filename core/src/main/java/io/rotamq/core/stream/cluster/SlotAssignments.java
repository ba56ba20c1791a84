package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.catalog.ClusterCatalog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.move.SlotPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the slot maps in the catalog, and has the slots created that they name. Owned by the first
 * shard, but for the methods that say otherwise.
 */
final class SlotAssignments {
    private static final long PLAN_MILLIS = 1_000;

    private final Slots slots;
    private final ClusterCatalog catalog;
    private final Supplier<Set<String>> nodes;
    private final EventLoop loop;
    private boolean due;
    private long nextPlan;

    SlotAssignments(
            Slots slots, ClusterCatalog catalog, Supplier<Set<String>> nodes, EventLoop loop) {
        this.slots = slots;
        this.catalog = catalog;
        this.nodes = nodes;
        this.loop = loop;
    }

    /** Any thread. */
    SlotPlanner planner() {
        return new SlotPlanner(slots.count(), slots.limit(), nodes.get().size());
    }

    /** Any thread. */
    int limit() {
        return slots.limit();
    }

    /** A hint; any thread. */
    @Nullable String leader(int slot) {
        return slots.leader(slot);
    }

    void adopted(CatalogVersion version) {
        List<StreamDefinition> streams =
                version.records().stream().map(CatalogRecord::stream).toList();
        require(streams);
        due = version.catalog().streams().stream().anyMatch(SlotPlanner::isDue);
    }

    /** Any thread. */
    void require(List<StreamDefinition> streams) {
        int highest =
                streams.stream()
                        .flatMap(each -> each.slots().places().stream())
                        .flatMap(each -> each.slots().stream())
                        .reduce(0, Math::max);
        slots.require(
                new Slots.Demand(
                        highest + 1,
                        streams.stream().anyMatch(each -> each.slots().places().isEmpty())));
    }

    /** Plans what had to wait: for earlier moves, or for the slots' count. */
    void tick() {
        if (due && loop.now() >= nextPlan) {
            nextPlan = loop.now() + PLAN_MILLIS;
            SlotPlanner planner = planner();
            if (planner.count() > 0) {
                update(streams -> planner.plan(streams, streams), () -> {});
            }
        }
    }

    /**
     * Changes a place if it is still {@code from}; {@code then} follows any outcome. Any thread.
     */
    void record(long id, int partition, Place from, Place to, Runnable then) {
        update(
                current -> {
                    for (StreamDefinition stream : current.streams()) {
                        List<Place> places =
                                new ArrayList<>(SlotPlanner.places(stream, slots.count()));
                        if (stream.id() == id && places.get(partition).equals(from)) {
                            places.set(partition, to);
                            return current.with(
                                    stream.with(new SlotMap(stream.slots().wanted(), places)));
                        }
                    }
                    return current;
                },
                then);
    }

    private void update(Streams.Change change, Runnable then) {
        catalog.update(
                current -> current.with(change.apply(current.catalog())),
                Callback.of(_ -> then.run(), _ -> then.run()));
    }
}
