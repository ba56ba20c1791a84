package io.rotamq.core.recovery;

import io.rotamq.core.durable.RunRecord;
import io.rotamq.core.port.Batch;
import io.rotamq.core.session.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives the summaries of paged messages back to their queues; no page is read. */
final class PageRecovery {
    private final Map<RunRecord.Owner, List<RunRecord>> queues = new LinkedHashMap<>();
    private long lastArrival;

    void add(RunRecord run) {
        queues.computeIfAbsent(run.owner(), _ -> new ArrayList<>(1)).add(run);
        lastArrival = Math.max(lastArrival, run.extent().lastArrival());
    }

    /** The highest arrival number of a paged message; 0 without any. */
    long lastArrival() {
        return lastArrival;
    }

    /** Call after restoring the sessions, and before their deliveries. */
    void restore(SessionRecovery sessions, BacklogRecovery backlogs, Batch repairs) {
        queues.forEach(
                (owner, runs) -> {
                    switch (owner.type()) {
                        case GROUP -> backlogs.restorePages(owner.name(), runs);
                        case SESSION -> restoreSession(sessions, runs, repairs);
                        case MIGRATED, STALE ->
                                runs.forEach(sessions.pagerOf(owner.name()).forwarding()::start);
                    }
                });
    }

    private static void restoreSession(
            SessionRecovery sessions, List<RunRecord> runs, Batch repairs) {
        RunRecord.Owner owner = runs.getFirst().owner();
        Session session = sessions.find(owner.session());
        if (session != null) {
            session.restorer().restorePages(runs);
        } else if (sessions.wasTransferred(owner.session())) {
            sessions.pagerOf(owner.name()).forward(runs, RunRecord.Type.STALE, () -> repairs);
        } else {
            runs.forEach(run -> run.delete(repairs));
        }
    }
}
