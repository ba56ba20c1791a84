package io.rotamq.worker.position;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the broker says with a job about the group's progress in its partition. The form is in the
 * manual's page on the protocol.
 *
 * @param previousOfKey the job's key has no job between this offset and the job
 * @param previous the group has no job between this offset and the job
 * @param run differs each time that a broker opens the partition
 * @param runStart the first offset that this run has stored
 * @param cursor differs after each seek and replay, and in each run
 * @param cursorStart the offset at which that cursor began
 * @param position every job before this offset is finished
 * @param firstDone the lowest offset that was done under the worker's checkpoint name
 * @param done jobs that were done under that name, so that the worker's database must have them
 * @param writer differs for the jobs that two copies of a broker have stored at one offset; 0 if
 *     unknown
 * @param spans those of the job's {@code stream-id} and of some before and after it, in order;
 *     empty if the partition has no other
 */
public record Progress(
        long previousOfKey,
        long previous,
        long run,
        long runStart,
        long cursor,
        long cursorStart,
        long position,
        long firstDone,
        List<Done> done,
        int writer,
        List<Span> spans) {
    /** The user property of the request and of the jobs. */
    public static final String PROPERTY = "rotamq-progress";

    /**
     * A finished job of the same partition.
     *
     * @param key empty unless the group is {@code key_shared}
     */
    public record Done(long streamId, long offset, String key) {}

    /** Null for null, and for what a publisher of a plain group has made up. */
    public static @Nullable Progress parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        Fields in = new Fields(text);
        try {
            return new Progress(
                    in.number(),
                    in.number(),
                    in.number(),
                    in.number(),
                    in.number(),
                    in.number(),
                    in.number(),
                    in.number(),
                    in.done(),
                    in.hasMore() ? (int) in.number() : 0,
                    in.spans());
        } catch (NumberFormatException | IndexOutOfBoundsException _) {
            return null;
        }
    }

    /** Where a {@code stream-id} begins in the partition. */
    public record Span(long offset, long id) {}

    /** The spans that come after that of an id; none if it is not named. */
    public List<Span> after(long id) {
        int index = indexOf(id);
        return index < 0 ? List.of() : spans.subList(index + 1, spans.size());
    }

    /** The spans that come before that of an id. */
    public List<Span> before(long id) {
        return spans.subList(0, Math.max(0, indexOf(id)));
    }

    private int indexOf(long id) {
        int index = spans.size() - 1;
        while (index >= 0 && spans.get(index).id() != id) {
            index--;
        }
        return index;
    }

    private static final class Fields {
        private final String text;
        private int at;

        Fields(String text) {
            this.text = text;
        }

        boolean hasMore() {
            return at < text.length();
        }

        long number() {
            int space = text.indexOf(' ', at);
            int end = space < 0 ? text.length() : space;
            long number = Long.parseLong(text, at, end, 10);
            at = end + 1;
            return number;
        }

        List<Span> spans() {
            List<Span> spans = new ArrayList<>(0);
            while (hasMore()) {
                spans.add(new Span(number(), number()));
            }
            return spans;
        }

        List<Done> done() {
            List<Done> done = new ArrayList<>(2);
            for (long left = number(); left > 0; left--) {
                long streamId = number();
                long offset = number();
                int length = (int) number();
                int end = text.offsetByCodePoints(at, length);
                done.add(new Done(streamId, offset, text.substring(at, end)));
                at = end + 1;
            }
            return done;
        }
    }
}
