package io.rotamq.server.group;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.server.stream.LaterJobs;
import io.rotamq.server.stream.UnreadStreams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of the durable groups for one request, read when it is first needed. One thread. */
final class DurableStatuses {
    private static final Logger LOG = LoggerFactory.getLogger(DurableStatuses.class);

    private final GroupDirectory groups;
    private final boolean local;
    private final Map<String, StreamStatus> streams = new HashMap<>();
    private final Map<GroupName, GroupStatus> durableGroups = new HashMap<>();
    private boolean done;

    /**
     * @param local whether to cover only the partitions that this node leads
     */
    DurableStatuses(GroupDirectory groups, boolean local) {
        this.groups = groups;
        this.local = local;
    }

    private void readAll() {
        done = true;
        try {
            (local ? groups.streams().listLocal() : groups.streams().list()).forEach(this::add);
        } catch (StreamException e) {
            LOG.warn("Cannot read the state of streams: {}", e.getMessage());
        }
    }

    /** Without partitions if its stream did not answer. */
    GroupStatus of(GroupDirectory.Durable group) {
        read(group.stream().name());
        GroupStatus status = durableGroups.get(GroupName.of(group.definition().group()));
        return status != null
                ? status
                : new GroupStatus(group.definition(), List.of(), List.of(), Map.of());
    }

    /** The partitions that the group's figures should cover but do not. */
    int unavailable(GroupDirectory.Durable group) {
        read(group.stream().name());
        StreamStatus stream = streams.get(group.stream().name());
        if (stream == null) {
            return group.stream().partitions();
        }
        return local
                ? 0
                : group.stream().partitions()
                        - of(group).partitions().size()
                        + later(group).uncounted();
    }

    /** Without the streams that did not answer. */
    LaterJobs later(GroupDirectory.Durable group) {
        return LaterJobs.of(statuses(catalog().laterStreams(group.definition())));
    }

    /** Those of the group's stream, of the streams that it is going to, and of any that it left. */
    List<Problem> problems(GroupDirectory.Durable group) {
        List<StreamDefinition> own = new ArrayList<>(List.of(group.stream()));
        own.addAll(catalog().laterStreams(group.definition()));
        List<Problem> found = new ArrayList<>();
        statuses(own).forEach(each -> found.addAll(groups.streams().problems(each)));
        found.addAll(UnreadStreams.leftBy(group.definition(), catalog(), groups.streams()));
        return found;
    }

    private List<StreamStatus> statuses(List<StreamDefinition> some) {
        some.forEach(each -> read(each.name()));
        return some.stream().flatMap(each -> Stream.ofNullable(streams.get(each.name()))).toList();
    }

    private Catalog catalog() {
        return groups.node().streams().catalog();
    }

    /** The nodes that did not reply. */
    Stream<String> unreachable() {
        return streams.values().stream().flatMap(stream -> stream.unreachable().stream());
    }

    /** The first stream is read alone; a second means a list, for which all are read at once. */
    private void read(String stream) {
        if (done || streams.containsKey(stream)) {
            return;
        }
        if (local || !streams.isEmpty()) {
            readAll();
            return;
        }
        try {
            add(groups.streams().status(stream));
        } catch (StreamException e) {
            done = true;
            LOG.warn("Cannot read the state of stream {}: {}", stream, e.getMessage());
        }
    }

    private void add(StreamStatus stream) {
        streams.put(stream.definition().name(), stream);
        stream.groups()
                .forEach(each -> durableGroups.put(GroupName.of(each.definition().group()), each));
    }
}
