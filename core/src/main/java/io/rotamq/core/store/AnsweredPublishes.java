package io.rotamq.core.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Which of a persistent session's numbered QoS 2 publishes have had their PUBREC. Streams keep
 * receipts for the others. At a limit, more of them count as answered, which may repeat a message
 * and loses none.
 *
 * @param session tells the session from others of its client, on any node
 * @param last all numbers up to this one are answered, but for the gaps
 * @param gaps left by failed appends and restarts, in ascending order
 */
public record AnsweredPublishes(long session, long last, List<Gap> gaps, List<Refusal> refusals) {

    private static final int MAX_ENTRIES = 256;

    /** The numbers strictly between two answered ones. */
    public record Gap(long after, long before) {}

    /** Answers the publishes with this packet identifier, up to a number. */
    public record Refusal(int packetId, long upTo) {}

    public static AnsweredPublishes upTo(long session, long last) {
        return new AnsweredPublishes(session, last, List.of(), List.of());
    }

    public boolean contains(long number, int packetId) {
        for (Refusal refusal : refusals) {
            if (refusal.packetId() == packetId && number <= refusal.upTo()) {
                return true;
            }
        }
        for (Gap gap : gaps) {
            if (gap.after() < number && number < gap.before()) {
                return false;
            }
        }
        return number <= last;
    }

    /** Numbers are added in ascending order, and those passed over stay unanswered. */
    public AnsweredPublishes with(long number) {
        List<Gap> all = new ArrayList<>(gaps);
        if (number > last + 1) {
            all.add(new Gap(last, number));
        }
        if (all.size() > MAX_ENTRIES) {
            all.removeFirst();
        }
        return new AnsweredPublishes(session, Math.max(last, number), all, refusals);
    }

    public AnsweredPublishes withAllUpTo(long number) {
        return upTo(session, Math.max(last, number));
    }

    public AnsweredPublishes withRefusal(int packetId, long upTo) {
        List<Refusal> all = new ArrayList<>(refusals);
        all.add(new Refusal(packetId, upTo));
        return all.size() > MAX_ENTRIES
                ? withAllUpTo(upTo)
                : new AnsweredPublishes(session, last, gaps, all);
    }

    public byte[] encode() {
        ByteBuffer out =
                ByteBuffer.allocate(
                        2 * Long.BYTES * (1 + gaps.size())
                                + 2 * Character.BYTES
                                + (Character.BYTES + Long.BYTES) * refusals.size());
        out.putLong(session).putLong(last).putChar((char) gaps.size());
        gaps.forEach(gap -> out.putLong(gap.after()).putLong(gap.before()));
        out.putChar((char) refusals.size());
        refusals.forEach(each -> out.putChar((char) each.packetId()).putLong(each.upTo()));
        return out.array();
    }

    public static AnsweredPublishes read(ByteBuffer in) {
        long session = in.getLong();
        long last = in.getLong();
        List<Gap> gaps = new ArrayList<>();
        for (int left = in.getChar(); left > 0; left--) {
            gaps.add(new Gap(in.getLong(), in.getLong()));
        }
        List<Refusal> refusals = new ArrayList<>();
        for (int left = in.getChar(); left > 0; left--) {
            refusals.add(new Refusal(in.getChar(), in.getLong()));
        }
        return new AnsweredPublishes(session, last, gaps, refusals);
    }
}
