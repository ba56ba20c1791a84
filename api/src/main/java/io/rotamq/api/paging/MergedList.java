package io.rotamq.api.paging;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a list that is spread over partitions, each of which has its part in order. The
 * cursor holds an offset per partition. A search that finds little ends its page early. Blocks.
 */
public final class MergedList<T> {
    private static final Duration PATIENCE = Duration.ofMillis(400);
    private static final long MAX_PAGE_BYTES = 4 << 20;
    private static final int MIN_FETCHED = 8;
    private static final int RADIX = Character.MAX_RADIX;
    private static final long END = -1;

    /** Stands in a cursor for a partition that an earlier page had to leave out. */
    private static final String FAILED = "_";

    private final Source<T> source;
    private final String fingerprint;
    private final List<Input> lanes = new ArrayList<>();

    /** The partitions of a list. */
    public interface Source<T> {
        /** Their names, in an order that stays the same. */
        List<String> partitions();

        /** The offset at which each begins. */
        long start();

        void fetch(int partition, long from, int limit, Callback<Part<T>> then)
                throws StreamException;

        /** The {@code from} with which a fetch would begin at this item. */
        long from(T item);

        /** The lowest comes first. */
        long rank(T item);

        int bytes(T item);
    }

    /**
     * What one partition has fetched, which may be nothing although it has more.
     *
     * @param next negative at its end
     */
    public record Part<T>(List<T> items, long next) {}

    /**
     * One page.
     *
     * @param next null at the end of the list
     * @param failed the partitions that this page or an earlier one leaves out
     * @param problem why this page left out the first of them
     */
    public record Page<T>(
            List<T> items,
            @Nullable String next,
            List<Integer> failed,
            @Nullable StreamException problem) {}

    private final class Input {
        final int partition = lanes.size();
        final Deque<T> items = new ArrayDeque<>();
        long next = END;
        boolean failed;

        boolean needsFetch() {
            return items.isEmpty() && next >= 0;
        }

        String position() {
            long from = items.isEmpty() ? next : source.from(items.element());
            return failed ? FAILED : from < 0 ? "" : Long.toString(from, RADIX);
        }
    }

    private @Nullable StreamException problem;

    public MergedList(Source<T> source, @Nullable String cursor) throws StreamException {
        this.source = source;
        List<String> partitions = source.partitions();
        this.fingerprint =
                Integer.toUnsignedString(
                        31 * partitions.hashCode() + Long.hashCode(source.start()), RADIX);
        String[] positions = cursor == null ? null : cursor.split("\\.", -1);
        if (positions != null
                && (positions.length != partitions.size() + 1
                        || !positions[0].equals(fingerprint))) {
            throw foreignCursor();
        }
        for (int i = 1; i <= partitions.size(); i++) {
            Input lane = new Input();
            lane.failed = positions != null && positions[i].equals(FAILED);
            lane.next = positions == null ? source.start() : offset(positions[i]);
            lanes.add(lane);
        }
    }

    private static long offset(String position) throws StreamException {
        try {
            return position.isEmpty() || position.equals(FAILED)
                    ? END
                    : Long.parseLong(position, RADIX);
        } catch (NumberFormatException e) {
            throw foreignCursor();
        }
    }

    private static StreamException foreignCursor() {
        return StreamException.invalid(
                "cursor: it is not one of this list, or the list's streams have changed; begin"
                        + " again without it");
    }

    public Page<T> page(int limit) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<T> items = new ArrayList<>();
        long bytes = 0;
        fetch(limit);
        while (items.size() < limit && bytes < MAX_PAGE_BYTES) {
            if (lanes.stream().anyMatch(Input::needsFetch)) {
                if (System.nanoTime() - deadline > 0) {
                    break;
                }
                fetch(limit - items.size());
                continue;
            }
            Input first =
                    lanes.stream()
                            .filter(lane -> !lane.items.isEmpty())
                            .min(
                                    Comparator.comparingLong(
                                            lane -> source.rank(lane.items.element())))
                            .orElse(null);
            if (first == null) {
                break;
            }
            items.add(first.items.remove());
            bytes += source.bytes(items.getLast());
        }
        return new Page<>(
                items,
                cursor(),
                lanes.stream().filter(lane -> lane.failed).map(lane -> lane.partition).toList(),
                problem);
    }

    /** Asks all partitions that have run empty at once, for twice their fair share. */
    private void fetch(int wanted) {
        List<Input> empty = lanes.stream().filter(Input::needsFetch).toList();
        int limit = Math.min(wanted, Math.max(MIN_FETCHED, 2 * wanted / Math.max(1, empty.size())));
        List<BlockingCall<Part<T>>> pending =
                empty.stream()
                        .map(lane ->
                                BlockingCall.<Part<T>>start(then ->
                                        source.fetch(lane.partition, lane.next, limit, then)))
                        .toList();
        for (int i = 0; i < empty.size(); i++) {
            Input lane = empty.get(i);
            try {
                Part<T> part = pending.get(i).await();
                lane.items.addAll(part.items());
                lane.next = part.next();
            } catch (StreamException e) {
                problem = problem == null ? e : problem;
                lane.failed = true;
                lane.next = END;
            }
        }
    }

    private @Nullable String cursor() {
        return lanes.stream().allMatch(lane -> lane.items.isEmpty() && lane.next < 0)
                ? null
                : lanes.stream()
                        .map(Input::position)
                        .collect(Collectors.joining(".", fingerprint + ".", ""));
    }
}
