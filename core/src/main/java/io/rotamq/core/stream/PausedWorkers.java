package io.rotamq.core.stream;

import io.rotamq.core.session.Session;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The workers on this node that have said why they take no jobs. A report lasts as long as its
 * connection. Thread-safe.
 */
public final class PausedWorkers {
    private final Map<Session, Entry> reports = new HashMap<>();

    /** A worker and the cause that it gave. */
    public record Report(String clientId, String cause) {}

    private record Entry(String group, long connection, Report report) {}

    /** Replaces the connection's earlier report. */
    public synchronized void report(Session session, String group, String cause) {
        removeEnded();
        reports.put(
                session,
                new Entry(group, session.window().epoch(), new Report(session.clientId(), cause)));
    }

    /** By client identifier. */
    public synchronized List<Report> of(String group) {
        removeEnded();
        return reports.values().stream()
                .filter(each -> each.group.equals(group))
                .map(Entry::report)
                .sorted(Comparator.comparing(Report::clientId))
                .toList();
    }

    private void removeEnded() {
        reports.entrySet()
                .removeIf(each ->
                        !each.getKey().isOnline()
                                || each.getKey().window().epoch() != each.getValue().connection);
    }
}
