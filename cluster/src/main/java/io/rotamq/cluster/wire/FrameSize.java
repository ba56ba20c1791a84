package io.rotamq.cluster.wire;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.mqtt.Publish;
import java.util.List;

/**
 * Estimates the bytes that a queued frame occupies. The estimate for a frame never changes, so the
 * amount added on enqueue is the amount subtracted on dequeue.
 */
public final class FrameSize {
    private static final int BASE = 64;
    private static final int ELEMENT = 32;

    private FrameSize() {}

    public static long of(Frame frame) {
        return BASE
                + switch (frame) {
                    case Frame.Plain plain -> of(plain.message());
                    case Frame.Directed directed ->
                            directed.group().length()
                                    + directed.member().length()
                                    + of(directed.message());
                    case Frame.Answer answer -> 0;
                    case Frame.Opaque opaque -> opaque.body().length;
                    case Frame.Over over -> over.group().length();
                    case Frame.Room room -> ofRoom(room);
                    case Frame.Lane lane -> lane.group().length() + of(lane.message());
                    case Frame.LanesWanted wanted -> wanted.group().length();
                    case Frame.LanesHeld held -> held.group().length() + ofMessages(held.held());
                    case Frame.Leaving leaving -> 0;
                    case Frame.Take take -> take.clientId().length();
                    case Frame.Reminder(var take) -> take.clientId().length();
                    case Frame.Unclaimed unclaimed -> unclaimed.clientId().length();
                    case Frame.Session session -> ofItems(session.items());
                    case Frame.Handover handover -> ofItems(handover.items());
                    case Frame.Moved _, Frame.Flush _, Frame.Flushed _ -> 0;
                    case Frame.Retained retained -> ELEMENT + of(retained.message());
                    case Frame.RetainedDigest digest -> ofDigest(digest);
                    case Frame.RetainedWanted wanted -> ofTexts(wanted.topics());
                };
    }

    private static long of(Carried carried) {
        Publish publish = carried.publish();
        return ELEMENT
                + publish.topic().length()
                + carried.publisher().length()
                + publish.properties().length
                + (long) publish.payload().length;
    }

    private static long ofMessages(List<Carried> messages) {
        long sum = 0;
        for (Carried message : messages) {
            sum += of(message);
        }
        return sum;
    }

    private static long ofTexts(List<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += ELEMENT + text.length();
        }
        return sum;
    }

    private static long ofItems(List<Luggage.Item> items) {
        long sum = 0;
        for (Luggage.Item item : items) {
            sum += ELEMENT + item.key().length + (long) item.value().length;
        }
        return sum;
    }

    private static long ofRoom(Frame.Room room) {
        long sum = 0;
        for (Frame.Room.Free free : room.members()) {
            sum += ELEMENT + free.group().length() + free.member().length();
        }
        return sum;
    }

    private static long ofDigest(Frame.RetainedDigest digest) {
        long sum = 0;
        for (Frame.RetainedDigest.Known known : digest.topics()) {
            sum += ELEMENT + known.topic().length();
        }
        return sum;
    }
}
