package io.rotamq.core.stream.cluster;

import io.rotamq.core.durablegroup.binding.GroupBinding;
import io.rotamq.core.durablegroup.change.RunningChanges;
import io.rotamq.core.durablegroup.conversion.Cutover;
import io.rotamq.core.durablegroup.remote.ClusterGroup;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts, updates and stops this node's streams to match a catalog. Owned by the first shard. */
final class RunningStreams {
    private final Streams streams;
    private final ClusterStream.NodeContext node;
    private final Consumer<ClusterStream> introduce;
    private final Map<Long, ClusterGroup> groups = new ConcurrentHashMap<>();
    private Map<Long, CatalogRecord> applied = Map.of();

    /**
     * @param introduce tells a new stream of sessions and slots
     */
    RunningStreams(
            Streams streams, ClusterStream.NodeContext node, Consumer<ClusterStream> introduce) {
        this.streams = streams;
        this.node = node;
        this.introduce = introduce;
    }

    /** Any thread, for a stream of the installed catalog. */
    ClusterStream get(StreamDefinition definition) {
        return Objects.requireNonNull(node.streams().get(definition.id()));
    }

    /** Any thread. */
    List<String> remoteWorkers(GroupDefinition definition) {
        ClusterGroup group = groups.get(definition.id());
        return group == null ? List.of() : group.remoteWorkers();
    }

    /** Groups get live messages again before capturing ends, and the reverse. */
    void apply(CatalogVersion version, Callback<List<List<Long>>> then) {
        Catalog before = streams.catalog();
        Catalog after = version.catalog();
        before.streams().forEach(old -> after.missing(old).forEach(each -> unbind(each, after)));
        Map<Long, CatalogRecord> previous = applied;
        applied = new HashMap<>();
        version.records().forEach(each -> applied.put(each.stream().id(), each));
        List<CatalogRecord> changed =
                version.records().stream()
                        .filter(each -> !each.equals(previous.get(each.stream().id())))
                        .toList();
        List<ClusterStream> obsolete = new ArrayList<>();
        // Operations resolve a name and its stream under this monitor.
        synchronized (streams) {
            previous.forEach((id, old) -> {
                CatalogRecord now = applied.get(id);
                if (now == null || (old.deleted() && !now.deleted())) {
                    obsolete.add(node.streams().remove(id));
                }
            });
            obsolete.forEach(each -> each.post(each::close));
            List<ClusterStream> created =
                    changed.stream()
                            .map(CatalogRecord::stream)
                            .filter(each -> !node.streams().containsKey(each.id()))
                            .map(this::create)
                            .toList();
            Map<Long, Cutover> cutovers = beginCutovers(changed, before);
            Runnable changes = streams.changes().prepare(before, after, each -> get(each).local());
            streams.install(after, each -> get(each).capture);
            Callback.all(
                    changed,
                    (each, done) -> update(each, before, cutovers.get(each.stream().id()), done),
                    then);
            changes.run();
            created.forEach(introduce);
        }
    }

    /** A new stream has no earlier records, so nothing is held back for it. */
    private Map<Long, Cutover> beginCutovers(List<CatalogRecord> changed, Catalog before) {
        Map<Long, Cutover> begun = new HashMap<>();
        for (CatalogRecord record : changed) {
            StreamDefinition next = record.stream();
            ClusterStream stream = get(next);
            if (!record.deleted()) {
                streams.imports().prepare(next, stream.capture, stream::askImports);
            }
            Cutover cutover =
                    record.deleted()
                            ? null
                            : Cutover.begin(
                                    stream.capture,
                                    streams.host(),
                                    stream.loop,
                                    before.missing(next),
                                    before.find(next.name()).isPresent());
            if (cutover != null) {
                begun.put(next.id(), cutover);
            }
        }
        return begun;
    }

    private ClusterStream create(StreamDefinition definition) {
        ClusterStream stream = new ClusterStream(definition, streams.nextShard(), node);
        node.streams().put(definition.id(), stream);
        stream.post(stream::start);
        return stream;
    }

    private void update(
            CatalogRecord record,
            Catalog before,
            @Nullable Cutover cutover,
            Callback<List<Long>> then) {
        ClusterStream stream = get(record.stream());
        if (record.deleted()) {
            stream.post(() -> stream.delete(record.stream()));
            then.done(List.of());
            return;
        }
        Map<Long, ClusterGroup> added = new LinkedHashMap<>();
        Map<String, GroupBinding> bindings = new LinkedHashMap<>();
        List<GroupBinding> live = new ArrayList<>();
        for (GroupDefinition each : before.missing(record.stream())) {
            GroupBinding binding = new GroupBinding(streams.host(), each, stream.loop);
            bindings.put(each.group().toString(), binding);
            if (Cutover.of(cutover, each) != null) {
                live.add(binding);
                binding.expectForwarded();
            }
            added.put(each.id(), new ClusterGroup(each, stream.peers, binding, stream.loop));
        }
        groups.putAll(added);
        // Posted first, so that "latest" lies before every message that bypasses the group.
        stream.post(() -> stream.update(record.stream(), added, cutover, then));
        bindings.forEach(streams.host().routes().sources()::bind);
        bindings.values().forEach(GroupBinding::workersChanged);
        live.forEach(GroupBinding::keepBacklog);
        before.missing(record.stream()).forEach(each -> streams.imports().start(each, cutover));
        if (cutover != null) {
            stream.post(() -> stream.cutovers.start(cutover));
        }
    }

    private void unbind(GroupDefinition removed, Catalog after) {
        groups.remove(removed.id());
        streams.imports().remove(removed);
        if (!RunningChanges.continues(after, removed.group())) {
            streams.host().routes().sources().unbind(removed.group().toString());
        }
    }
}
