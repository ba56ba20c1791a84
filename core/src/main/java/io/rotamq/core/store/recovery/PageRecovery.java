package io.rotamq.core.store.recovery;

import io.rotamq.core.port.Batch;
import io.rotamq.core.session.Session;
import io.rotamq.core.store.SegmentRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives the summaries of paged messages back to their queues; no page is read. */
final class PageRecovery {
    private final Map<SegmentRecord.Owner, List<SegmentRecord>> queues = new LinkedHashMap<>();
    private long lastArrival;

    void add(SegmentRecord segment) {
        queues.computeIfAbsent(segment.owner(), _ -> new ArrayList<>(1)).add(segment);
        lastArrival = Math.max(lastArrival, segment.extent().lastArrival());
    }

    /** The highest arrival number of a paged message; 0 without any. */
    long lastArrival() {
        return lastArrival;
    }

    /** Call after restoring the sessions, and before their deliveries. */
    void restore(SessionRecovery sessions, BacklogRecovery backlogs, Batch repairs) {
        queues.forEach((owner, segments) -> {
            switch (owner.type()) {
                case GROUP -> backlogs.restorePages(owner.name(), segments);
                case SESSION -> restoreSession(sessions, segments, repairs);
                case MIGRATED, STALE ->
                        segments.forEach(sessions.pagerOf(owner.name()).forwarding()::start);
            }
        });
    }

    private static void restoreSession(
            SessionRecovery sessions, List<SegmentRecord> segments, Batch repairs) {
        SegmentRecord.Owner owner = segments.getFirst().owner();
        Session session = sessions.find(owner.session());
        if (session != null) {
            session.restorer().restorePages(segments);
        } else if (sessions.wasTransferred(owner.session())) {
            sessions.pagerOf(owner.name())
                    .forward(segments, SegmentRecord.Type.STALE, () -> repairs);
        } else {
            segments.forEach(segment -> segment.delete(repairs));
        }
    }
}
