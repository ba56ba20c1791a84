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
        int writer) {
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
                    in.hasMore() ? (int) in.number() : 0);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return null;
        }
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
