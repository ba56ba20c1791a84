package io.rotamq.core.store;

import io.rotamq.core.port.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a {@link SessionSnapshot} says about earlier owners that are still forwarding, so that the
 * next owner keeps their messages ahead of newer ones.
 *
 * @param sources the oldest first
 * @param ranks for each message that waits, by its identity, the number of sources that it waits
 *     for
 */
public record EarlierOwners(List<Source> sources, Map<Long, Integer> ranks) {
    public static final EarlierOwners NONE = new EarlierOwners(List.of(), Map.of());

    /**
     * An earlier owner.
     *
     * @param node a hash of its name
     * @param copy see {@link SessionSnapshot.History#copy}
     * @param age milliseconds since the session left it
     * @param silence milliseconds since it last forwarded
     */
    public record Source(long node, long copy, long age, long silence) {}

    /**
     * The sources, and then pairs of an identity and its rank. A pair with a negative rank gives
     * the copy of a source instead, which an earlier release takes for a message that does not
     * wait.
     */
    List<Long> numbers() {
        List<Long> numbers = new ArrayList<>(List.of((long) sources.size()));
        sources.forEach(each -> numbers.addAll(List.of(each.node(), each.age(), each.silence())));
        ranks.forEach((identity, rank) -> numbers.addAll(List.of(identity, (long) rank)));
        for (int i = 0; i < sources.size(); i++) {
            if (sources.get(i).copy() != 0) {
                numbers.addAll(List.of(sources.get(i).copy(), -1L - i));
            }
        }
        return numbers;
    }

    static EarlierOwners of(List<Long> numbers) {
        if (numbers.isEmpty()) {
            return NONE;
        }
        int count = Math.clamp(numbers.getFirst(), 0, numbers.size());
        int end = 1 + 3 * count;
        if (end > numbers.size() || (numbers.size() - end) % 2 != 0) {
            throw new StoreException("the earlier owners in a session snapshot are damaged");
        }
        Map<Long, Integer> ranks = new HashMap<>();
        long[] copies = new long[count];
        for (int i = end; i < numbers.size(); i += 2) {
            long rank = numbers.get(i + 1);
            if (rank >= 0) {
                ranks.put(numbers.get(i), Math.clamp(rank, 0, count));
            } else if (rank >= -count) {
                copies[(int) (-1 - rank)] = numbers.get(i);
            }
        }
        List<Source> sources = new ArrayList<>();
        for (int i = 1; i < end; i += 3) {
            sources.add(
                    new Source(
                            numbers.get(i), copies[i / 3], numbers.get(i + 1), numbers.get(i + 2)));
        }
        return new EarlierOwners(sources, ranks);
    }
}
