package io.rotamq.worker.ledger;

import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The recent generations of one filter, oldest first. Guarded by the ledger's lock. */
final class FilterHistory {
    private static final int MAX_GENERATIONS = 32;

    final TopicFilter filter;
    private final NavigableMap<Integer, LedgerEntry> entries = new TreeMap<>();
    private int generations;
    private int newestSeen;

    FilterHistory(String filter) {
        this.filter = new TopicFilter(filter);
    }

    Collection<LedgerEntry> entries() {
        return entries.values();
    }

    LedgerEntry add(Subscription subscription) {
        if (entries.size() >= MAX_GENERATIONS) {
            entries().stream()
                    .filter(entry -> entry.state() != LedgerEntry.State.ACTIVE)
                    .findFirst()
                    .ifPresent(oldest -> entries.remove(oldest.generation()));
        }
        LedgerEntry entry =
                new LedgerEntry(subscription, ++generations, LedgerEntry.State.PENDING, -1);
        entries.put(generations, entry);
        return entry;
    }

    void answer(LedgerEntry request, int reasonCode) {
        boolean granted = reasonCode < 0x80;
        if (granted) {
            end(entries.headMap(request.generation()), LedgerEntry.State.REPLACED);
        } else if (newestSeen == request.generation()) {
            newestSeen = 0;
        }
        LedgerEntry.State state = granted ? LedgerEntry.State.ACTIVE : LedgerEntry.State.REFUSED;
        entries.put(
                request.generation(),
                new LedgerEntry(request.subscription(), request.generation(), state, reasonCode));
    }

    void remove() {
        end(entries, LedgerEntry.State.REMOVED);
    }

    private static void end(Map<Integer, LedgerEntry> range, LedgerEntry.State state) {
        range.replaceAll((generation, entry) -> isCurrent(entry) ? entry.withState(state) : entry);
    }

    private static boolean isCurrent(LedgerEntry entry) {
        return entry.state() == LedgerEntry.State.ACTIVE
                || entry.state() == LedgerEntry.State.PENDING;
    }

    boolean isSubscribed() {
        return entries().stream().anyMatch(FilterHistory::isCurrent);
    }

    /** The newest generation with this identifier, optionally among those already superseded. */
    @Nullable LedgerEntry find(int identifier, boolean includeStale) {
        return first(
                entries.tailMap(includeStale ? 0 : newestSeen, true).descendingMap(), identifier);
    }

    /** Notes that the server has reached at least the oldest generation with this identifier. */
    void seen(int identifier) {
        LedgerEntry entry = first(entries.tailMap(newestSeen), identifier);
        if (entry != null) {
            newestSeen = entry.generation();
        }
    }

    private static @Nullable LedgerEntry first(Map<Integer, LedgerEntry> range, int identifier) {
        for (LedgerEntry entry : range.values()) {
            if (entry.state() != LedgerEntry.State.REFUSED
                    && (identifier == IdentifierMatching.ANY
                            || entry.subscription().identifier() == identifier)) {
                return entry;
            }
        }
        return null;
    }
}
