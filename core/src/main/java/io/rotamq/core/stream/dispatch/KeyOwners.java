package io.rotamq.core.stream.dispatch;

import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Rendezvous;
import io.rotamq.core.stream.keys.DeferredRecords;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Says whose a key is, for one set of consumers. Under the affinity {@code hash} each consumer is
 * an owner. Under {@code none} a key's owner is all consumers that accept it: there is one for each
 * distinct key filter, and one is added for each overlap of filters that a key turns up in.
 */
final class KeyOwners {
    /** Beyond so many, a key in a further overlap goes to the consumers of its first filter. */
    private static final int MAX_OVERLAPS = 256;

    private final List<ConsumerState> consumers;
    private final boolean anyFreeWorker;
    private final List<KeyOwner> owners = new ArrayList<>();

    /** Under {@code none}, those of the first owners. */
    private final List<KeyFilter> filters = new ArrayList<>();

    private final Map<BitSet, Integer> overlaps = new HashMap<>();

    KeyOwners(List<ConsumerState> consumers, boolean anyFreeWorker) {
        this.consumers = consumers;
        this.anyFreeWorker = anyFreeWorker;
        if (!anyFreeWorker) {
            consumers.forEach(each -> owners.add(new KeyOwner(List.of(each))));
            return;
        }
        Map<Set<String>, List<ConsumerState>> byFilter = new LinkedHashMap<>();
        for (ConsumerState each : consumers) {
            byFilter.computeIfAbsent(
                            Set.copyOf(each.consumer.keys().globs()), _ -> new ArrayList<>())
                    .add(each);
        }
        for (List<ConsumerState> alike : byFilter.values()) {
            filters.add(alike.getFirst().consumer.keys());
            owners.add(new KeyOwner(alike));
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same list means no change
    boolean isOf(List<ConsumerState> current, boolean anyFree) {
        return consumers == current && anyFreeWorker == anyFree;
    }

    /** Whether the affinity is {@code none}. */
    boolean anyFreeWorker() {
        return anyFreeWorker;
    }

    /** It may grow with each call of {@link #indexOf}. */
    int size() {
        return owners.size();
    }

    KeyOwner get(int index) {
        return owners.get(index);
    }

    /** The index of the key's owner; {@link DeferredRecords#NO_OWNER} if no filter matches. */
    int indexOf(String key) {
        return anyFreeWorker ? byFilters(key) : byHash(key);
    }

    private int byHash(String key) {
        long hash = Rendezvous.hash(key);
        int owner = DeferredRecords.NO_OWNER;
        long greatest = Long.MIN_VALUE;
        for (int i = 0; i < consumers.size(); i++) {
            ConsumerState each = consumers.get(i);
            long weight = Rendezvous.weight(hash, each.hash);
            if (weight >= greatest && each.consumer.keys().matches(key)) {
                owner = i;
                greatest = weight;
            }
        }
        return owner;
    }

    private int byFilters(String key) {
        int first = DeferredRecords.NO_OWNER;
        BitSet overlap = null;
        for (int i = 0; i < filters.size(); i++) {
            if (!filters.get(i).matches(key)) {
                continue;
            }
            if (first < 0) {
                first = i;
            } else {
                overlap = overlap == null ? new BitSet() : overlap;
                overlap.set(first);
                overlap.set(i);
            }
        }
        if (overlap == null) {
            return first;
        }
        return overlaps.size() < MAX_OVERLAPS
                ? overlaps.computeIfAbsent(overlap, this::add)
                : overlaps.getOrDefault(overlap, first);
    }

    private int add(BitSet overlap) {
        List<ConsumerState> all = new ArrayList<>();
        overlap.stream().forEach(index -> all.addAll(owners.get(index).workers()));
        owners.add(new KeyOwner(all));
        return owners.size() - 1;
    }
}
