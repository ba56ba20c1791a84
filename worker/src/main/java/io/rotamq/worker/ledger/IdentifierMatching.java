package io.rotamq.worker.ledger;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Assigns each identifier to a different filter, by bipartite matching. A greedy choice is not
 * enough: filters may share an identifier, and a replaced filter has two.
 */
final class IdentifierMatching {
    /** Stands for a packet without identifiers. */
    static final int NONE = 0;

    /** Stands for a packet whose identifiers are hidden. */
    static final int ANY = -1;

    private final List<FilterHistory> filters;
    private final boolean includeStale;
    private final Map<FilterHistory, Integer> assigned = new LinkedHashMap<>();
    private final boolean complete;

    IdentifierMatching(
            List<FilterHistory> filters, List<Integer> identifiers, boolean includeStale) {
        this.filters = filters;
        this.includeStale = includeStale;
        identifiers.forEach(identifier -> assign(identifier, new HashSet<>()));
        complete = assigned.size() == identifiers.size();
    }

    private boolean assign(int identifier, Set<FilterHistory> visited) {
        for (FilterHistory filter : filters) {
            if (filter.find(identifier, includeStale) == null || !visited.add(filter)) {
                continue;
            }
            Integer displaced = assigned.get(filter);
            if (displaced == null || assign(displaced, visited)) {
                assigned.put(filter, identifier);
                return true;
            }
        }
        return false;
    }

    boolean isComplete() {
        return complete;
    }

    List<LedgerEntry> entries() {
        return assigned.entrySet().stream()
                .map(pair ->
                        Objects.requireNonNull(pair.getKey().find(pair.getValue(), includeStale)))
                .toList();
    }
}
