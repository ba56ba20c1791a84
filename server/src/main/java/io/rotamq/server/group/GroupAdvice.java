package io.rotamq.server.group;

import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.worker.idle.IdleWorkers;
import java.util.List;

/** How a group could do better. Unlike {@link GroupProblems}, it affects no status. */
record GroupAdvice(String kind, String text, String fix) {

    static List<GroupAdvice> of(GroupState group, GroupDirectory groups) {
        GroupStatus status = group.status();
        StreamDefinition stream = group.stream();
        int seconds = status == null ? 0 : IdleWorkers.seconds(status.jobs().activity());
        if (seconds == 0 || stream == null) {
            return List.of();
        }
        return List.of(
                new GroupAdvice(
                        "idle_workers",
                        "In the last 5 minutes, workers were idle for %d s while jobs waited for the worker of their key"
                                .formatted(seconds),
                        "Unless the workers keep state per key, let any free one take a job: "
                                + (groups.streams()
                                                .isInFile(
                                                        stream.name(), group.name().subscription())
                                        ? "give the group affinity: none in the configuration file"
                                        : "rotamq groups set %s --affinity none"
                                                .formatted(group.name().argument()))));
    }
}
