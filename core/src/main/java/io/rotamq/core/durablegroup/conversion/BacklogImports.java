package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.durablegroup.binding.GroupHost;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupDefinition.Backlog;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Decides which groups import a backlog, and keeps this node's imports. Any thread. */
public final class BacklogImports {
    private final GroupHost host;
    private final ImportCatalog catalog;
    private final Map<Long, BacklogImport> running = new ConcurrentHashMap<>();

    public BacklogImports(GroupHost host, ImportCatalog catalog) {
        this.host = host;
        this.catalog = catalog;
    }

    /** Carries the state of imports over to the next catalog, and marks the new ones. */
    public Catalog mark(Catalog next, Catalog previous) {
        List<StreamDefinition> marked = new ArrayList<>();
        for (StreamDefinition stream : next.streams()) {
            StreamDefinition old = previous.find(stream.name()).orElse(null);
            // A record can name only one group that skips it.
            boolean free = old == null || old.importing().isEmpty();
            StreamDefinition changed = stream;
            for (GroupDefinition each : stream.groups()) {
                GroupDefinition known = old == null ? null : old.group(each.group()).orElse(null);
                if (known != null) {
                    changed =
                            changed.with(
                                    each.backlog() == Backlog.IMPORTED
                                            ? each
                                            : each.withBacklog(known.backlog()));
                } else if (free && continuesPlainGroup(each, old == null)) {
                    free = false;
                    changed = changed.with(each.withBacklog(Backlog.IMPORTING));
                } else {
                    changed = changed.with(each.withBacklog(Backlog.NONE));
                }
            }
            marked.add(changed);
        }
        return new Catalog(marked);
    }

    /** One that replays a stream would get the backlog behind newer records. */
    private boolean continuesPlainGroup(GroupDefinition added, boolean newStream) {
        return (newStream || added.start() instanceof Position.Latest)
                && host.routes().group(added.group()) != null;
    }

    /**
     * Creates or updates a stream's imports. Call it before its {@link Cutover} begins and the
     * catalog is installed.
     */
    public void prepare(StreamDefinition next, TargetStream capture, BacklogImport.Nodes others) {
        for (GroupDefinition each : next.groups()) {
            BacklogImport known = running.get(each.id());
            if (known != null) {
                known.update(each);
            } else if (each.backlog() != Backlog.NONE) {
                running.put(each.id(), new BacklogImport(host, catalog, capture, each, others));
            }
        }
    }

    /** Starts the import of a new durable group, if it has one, once its workers are bound. */
    public void start(GroupDefinition added, @Nullable Cutover cutover) {
        BacklogImport prepared = running.get(added.id());
        if (prepared != null) {
            prepared.start(cutover);
        }
    }

    public void remove(GroupDefinition removed) {
        BacklogImport known = running.remove(removed.id());
        if (known != null) {
            known.close();
        }
    }

    /** That of all nodes. */
    public ImportProgress progress(GroupDefinition group) {
        BacklogImport known = running.get(group.id());
        return known == null ? ImportProgress.DONE : known.progress();
    }

    /** That of this node, for another. Called and answered on the stream's shard. */
    public void measure(long groupId, Callback<ImportProgress> then) {
        BacklogImport known = running.get(groupId);
        if (known == null) {
            then.done(ImportProgress.UNKNOWN);
        } else {
            known.measure(then);
        }
    }
}
