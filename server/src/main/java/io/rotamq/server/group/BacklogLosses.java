package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.consent.Loss;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.stream.CatalogLosses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Counts the jobs of plain groups that new limits would drop, on all nodes. Blocks. */
record BacklogLosses(GroupDirectory groups, Supplier<GroupReport> reports) {

    /** For a change of the rules. Only {@code drop_oldest} shortens a backlog that is too long. */
    List<Loss> of(GroupDirectory.Trial trial) throws ApiException, StreamException, IOException {
        List<GroupName> plain =
                groups.active().stream()
                        .filter(name -> groups.durable(name) == null)
                        .sorted(Comparator.comparing(GroupName::toString))
                        .toList();
        if (plain.isEmpty()) {
            return List.of();
        }
        GroupDirectory copy = groups.with(groups.sharing().dryRun(), groups.streams().dryRun());
        trial.make(new GroupChanges(copy));
        List<Loss> losses = new ArrayList<>();
        for (GroupName name : plain) {
            BacklogLimits limits =
                    copy.sharing().rules().settingsOf(name.share(), name.filter()).backlog();
            if (limits.overflow() == Overflow.DROP_OLDEST
                    && !limits.equals(groups.settings(name).backlog())) {
                losses.add(
                        over(
                                name,
                                new Retention(
                                        0,
                                        limits.maximumBytes(),
                                        limits.maximumMessages(),
                                        false)));
            }
        }
        return List.copyOf(losses);
    }

    Loss over(GroupName name, Retention limits) throws ApiException {
        long jobs = 0;
        if (limits.limitsSize()) {
            JsonNode backlog = reports.get().summaries(List.of(name)).getFirst().path("waiting");
            jobs = Math.max(0, CatalogLosses.excess(backlog, limits));
        }
        return Loss.ofJobs(name.subscription(), jobs, false, "unfinished job");
    }
}
