package io.rotamq.server.stream;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.SlotStatus;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds to a stream's view in a cluster where its partitions are, and how far they have moved. */
final class SlotViews {
    private SlotViews() {}

    static void add(Map<String, Object> view, StreamStatus stream, SlotStatus slots) {
        if (slots.places().isEmpty()) {
            return;
        }
        view.putIfAbsent("slots", slots.slots());
        view.put(
                "slots-in-use",
                slots.places().stream().flatMap(each -> each.slots().stream()).distinct().count());
        view.put(
                "offsets", stream.partitions().stream().map(each -> offsets(each, slots)).toList());
        view.put(
                "moves",
                stream.definition().indexes().stream()
                        .filter(each -> !slots.places().get(each).isSettled())
                        .map(each -> move(each, stream, slots))
                        .toList());
    }

    static List<Problem> problems(String stream, SlotStatus slots) {
        return slots.needsMore()
                ? List.of(
                        new Problem(
                                "leader_busy",
                                "Publishes to stream %s queue at its leader %s"
                                        .formatted(stream, slots.busyLeader()),
                                "Spread it over more slots with " + slots.command(stream)))
                : List.of();
    }

    private static Map<String, Object> offsets(
            StreamStatus.PartitionStatus partition, SlotStatus slots) {
        Map<String, Object> view = StreamViews.offsets(partition);
        view.put("slot", slots.places().get(partition.partition()).slot());
        return view;
    }

    private static Map<String, Object> move(int partition, StreamStatus stream, SlotStatus slots) {
        Place place = slots.places().get(partition);
        boolean copying = place.target() != Place.NO_SLOT;
        long copied = slots.copied().getOrDefault(partition, 0L);
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("partition", partition);
        view.put("from", copying ? place.slot() : place.source());
        view.put("to", place.destination());
        view.put("step", copying ? "copying" : "deleting");
        view.put(
                "messages-left",
                stream.partitions().stream()
                        .filter(each -> copying && each.partition() == partition)
                        .mapToLong(each -> Math.max(0, each.end() - Math.max(each.start(), copied)))
                        .sum());
        return view;
    }
}
