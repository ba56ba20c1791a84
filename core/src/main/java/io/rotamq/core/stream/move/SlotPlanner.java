package io.rotamq.core.stream.move;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Chooses the slots of new streams, and the moves of streams whose option {@code slots} has
 * changed. Every busy slot commits Raft entries of its own, so it keeps to the first slots, one per
 * node, which have different leaders.
 *
 * @param count see {@link io.rotamq.core.cluster.replica.Slots#count}
 * @param limit how many slots the cluster may have
 */
public record SlotPlanner(int count, int limit, int nodes) {
    /** The first node of a cluster declares its file's streams before the others have joined. */
    private static final int MIN_NODES = 3;

    /**
     * Where a stream's partitions are; empty while that depends on an unknown count. Without a map,
     * consecutive partitions have consecutive slots: stored data depends on this formula.
     */
    public static List<Place> places(StreamDefinition stream, int count) {
        if (!stream.slots().places().isEmpty() || count == 0) {
            return stream.slots().places();
        }
        int first = Math.floorMod(Rendezvous.hash(stream.name()), count);
        return stream.indexes().stream().map(each -> Place.in((first + each) % count)).toList();
    }

    /** Whether a stream has not the slots that it asks for, and no move is under way. */
    public static boolean isDue(StreamDefinition stream) {
        SlotMap map = stream.slots();
        return map.wanted() > 0
                && map.isSettled()
                && SlotMap.destinations(map.places()).size() != map.wanted();
    }

    /** The catalog {@code after} with places for the streams that {@code before} lacks. */
    public Catalog plan(Catalog before, Catalog after) throws StreamException {
        checkLimit(before, after, limit);
        Catalog planned = after;
        List<StreamDefinition> leadersFirst =
                after.streams().stream()
                        .sorted(Comparator.comparing(SlotPlanner::follows))
                        .toList();
        for (StreamDefinition stream : leadersFirst) {
            StreamDefinition old = before.find(stream.name()).orElse(null);
            if (old == null || isDue(stream)) {
                List<Place> places = old == null ? place(stream, planned) : move(stream, planned);
                planned = planned.with(stream.with(new SlotMap(stream.slots().wanted(), places)));
            }
        }
        return planned;
    }

    /** Refuses a stream that newly asks for more slots than the cluster may have. */
    public static void checkLimit(Catalog before, Catalog after, int limit) throws StreamException {
        for (StreamDefinition stream : after.streams()) {
            int wanted = stream.slots().wanted();
            int had = before.find(stream.name()).map(old -> old.slots().wanted()).orElse(0);
            if (wanted != had && wanted > limit) {
                throw StreamException.conflict(
                        "stream %s: slots: %d is more than the cluster's %d; raise cluster.replication.slots"
                                .formatted(stream.name(), wanted, limit));
            }
        }
    }

    /** The broker's own streams and dead letters are quiet, and share the entries of another. */
    private static boolean follows(StreamDefinition stream) {
        return stream.slots().wanted() == 0
                && (stream.key().equals(DefaultDeadLetters.KEY)
                        || stream.topics().stream()
                                .allMatch(each -> each.toString().startsWith("$")));
    }

    private List<Place> place(StreamDefinition stream, Catalog catalog) {
        List<Integer> chosen =
                continued(stream, catalog)
                        .orElseGet(() ->
                                follows(stream)
                                        ? List.of(followed(stream, catalog))
                                        : choose(stream, List.of(), catalog));
        return stream.indexes().stream()
                .map(each -> Place.in(chosen.get(each % chosen.size())))
                .toList();
    }

    /** A changing group stays in its slots, since publishers would wait for another's election. */
    private Optional<List<Integer>> continued(StreamDefinition stream, Catalog catalog) {
        return Optional.ofNullable(catalog.reservedStreams().get(stream.name()))
                .flatMap(group -> catalog.serving(group.group()))
                .map(old ->
                        places(old, count).stream()
                                .map(Place::slot)
                                .distinct()
                                .limit(Math.max(1, stream.slots().wanted()))
                                .toList())
                .filter(slots -> !slots.isEmpty());
    }

    /** The slot of the stream that feeds it, or else the one with the most streams. */
    private int followed(StreamDefinition stream, Catalog catalog) {
        Map<Integer, Integer> load = load(stream, catalog);
        return catalog.streams().stream()
                .filter(origin -> feeds(origin, stream))
                .flatMap(origin -> known(origin).stream())
                .map(Place::destination)
                .findFirst()
                .or(() -> load.keySet().stream().max(Comparator.comparing(load::get)))
                .orElse(0);
    }

    private static boolean feeds(StreamDefinition origin, StreamDefinition store) {
        return Catalog.deadLetterTopics(origin).stream().anyMatch(store::captures)
                || origin.gate().rejectedTopics().stream().anyMatch(store::captures);
    }

    /** Spreads the partitions evenly, and moves as few as that allows. */
    private List<Place> move(StreamDefinition stream, Catalog catalog) {
        List<Place> places = new ArrayList<>(places(stream, count));
        if (places.isEmpty() || SlotMap.destinations(places).size() == stream.slots().wanted()) {
            return places;
        }
        List<Integer> chosen = choose(stream, places, catalog);
        List<Integer> vacancies =
                new ArrayList<>(
                        stream.indexes().stream()
                                .map(each -> chosen.get(each % chosen.size()))
                                .toList());
        List<Integer> leaving = new ArrayList<>();
        for (int partition : stream.indexes()) {
            if (!vacancies.remove(Integer.valueOf(places.get(partition).slot()))) {
                leaving.add(partition);
            }
        }
        leaving.forEach(
                each -> places.set(each, places.get(each).movingTo(vacancies.removeFirst())));
        return places;
    }

    private List<Integer> choose(StreamDefinition stream, List<Place> places, Catalog catalog) {
        int wanted = Math.max(1, stream.slots().wanted());
        Set<Integer> used = SlotMap.destinations(places);
        Map<Integer, Integer> load = load(stream, catalog);
        return IntStream.range(0, Math.max(wanted, Math.min(limit, Math.max(nodes, MIN_NODES))))
                .boxed()
                .sorted(
                        Comparator.<Integer, Boolean>comparing(slot -> !used.contains(slot))
                                .thenComparing(slot -> load.getOrDefault(slot, 0)))
                .limit(wanted)
                .toList();
    }

    /** By slot, how many other streams it has that may be busy. */
    private Map<Integer, Integer> load(StreamDefinition stream, Catalog catalog) {
        Map<Integer, Integer> load = new TreeMap<>();
        for (StreamDefinition other : catalog.streams()) {
            if (!other.name().equals(stream.name()) && !follows(other)) {
                SlotMap.destinations(known(other))
                        .forEach(slot -> load.merge(slot, 1, Integer::sum));
            }
        }
        return load;
    }

    /**
     * The formula spreads a stream over all slots, so it says nothing about a choice among them.
     */
    private static List<Place> known(StreamDefinition stream) {
        return stream.slots().places();
    }
}
