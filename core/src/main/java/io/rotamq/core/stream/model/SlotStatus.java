package io.rotamq.core.stream.model;

import io.rotamq.core.stream.model.SlotMap.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a stream's partitions are, as one node knows it.
 *
 * @param places by partition; empty on a standalone broker, and until the slots are known
 * @param copied by moving partition, the offset that its copy has reached
 * @param busyLeader the node whose commits hold the stream's publishers up; empty if none does
 * @param useful how many slots would have leaders of their own
 */
public record SlotStatus(
        List<Place> places, Map<Integer, Long> copied, String busyLeader, int useful) {
    public static final SlotStatus NONE = new SlotStatus(List.of(), Map.of(), "", 0);

    /** How many slots the stream has once its moves have ended. */
    public int slots() {
        return SlotMap.destinations(places).size();
    }

    public long moving() {
        return places.stream().filter(each -> !each.isSettled()).count();
    }

    /** Whether more slots would relieve a busy leader. */
    public boolean needsMore() {
        return !busyLeader.isEmpty() && useful > slots() && moving() == 0;
    }

    public String command(String stream) {
        return "rotamq streams update %s --slots %d".formatted(stream, useful);
    }

    /** Empty unless it {@link #needsMore}. */
    public Optional<String> advice(String stream) {
        return needsMore()
                ? Optional.of(
                        "publishes queue at its leader %s; spread it with %s"
                                .formatted(busyLeader, command(stream)))
                : Optional.empty();
    }
}
