package io.rotamq.core.stream.model;

import io.rotamq.core.stream.model.GroupDefinition.Change;
import java.util.ArrayList;
import java.util.List;

/**
 * One waiting change of a group, with the stream that it leaves: the group's present one, or that
 * of the change before it.
 *
 * @param index its place among the group's changes
 */
public record PendingChange(StreamDefinition source, GroupDefinition group, int index) {

    /** Those of each group in their order. */
    public static List<PendingChange> all(Catalog catalog) {
        List<PendingChange> all = new ArrayList<>();
        for (StreamDefinition stream : catalog.streams()) {
            for (GroupDefinition group : stream.groups()) {
                List<StreamDefinition> later = catalog.laterStreams(group);
                for (int i = 0; i < later.size(); i++) {
                    all.add(new PendingChange(i == 0 ? stream : later.get(i - 1), group, i));
                }
            }
        }
        return all;
    }

    /** That of the group. A later stream has none yet, so its own stands in. */
    public long id() {
        return index == 0 ? group.id() : source.id();
    }

    public Change change() {
        return group.changes().get(index);
    }
}
