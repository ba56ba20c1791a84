package io.rotamq.cluster.wire;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.store.SnapshotItems;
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
                    case Frame.NonShared copy -> of(copy.message());
                    case Frame.Directed directed ->
                            directed.group().length()
                                    + directed.worker().length()
                                    + of(directed.message());
                    case Frame.Answer answer -> 0;
                    case Frame.Opaque opaque -> opaque.body().length;
                    case Frame.KeyReleased release -> release.group().length();
                    case Frame.CreditUpdate update -> ofRoom(update);
                    case Frame.KeyQueueMessage keyed ->
                            keyed.group().length() + of(keyed.message());
                    case Frame.KeyLockQuery query -> query.group().length();
                    case Frame.KeyLockReport report ->
                            report.group().length() + ofMessages(report.held());
                    case Frame.Leaving leaving -> 0;
                    case Frame.SessionRequest take -> take.clientId().length();
                    case Frame.RepeatedRequest(var take) -> take.clientId().length();
                    case Frame.Unclaimed unclaimed -> unclaimed.clientId().length();
                    case Frame.Session session -> ofItems(session.items());
                    case Frame.Handover handover -> ofItems(handover.items());
                    case Frame.Moved _, Frame.Flush _, Frame.Flushed _ -> 0;
                    case Frame.Retained retained -> ELEMENT + of(retained.message());
                    case Frame.RetainedDigest digest -> ofDigest(digest);
                    case Frame.RetainedWanted wanted -> ofTexts(wanted.topics());
                };
    }

    private static long of(ForwardedMessage forwarded) {
        Publish publish = forwarded.publish();
        return ELEMENT
                + publish.topic().length()
                + forwarded.publisher().length()
                + publish.properties().length
                + (long) publish.payload().length;
    }

    private static long ofMessages(List<ForwardedMessage> messages) {
        long sum = 0;
        for (ForwardedMessage message : messages) {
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

    private static long ofItems(List<SnapshotItems.Item> items) {
        long sum = 0;
        for (SnapshotItems.Item item : items) {
            sum += ELEMENT + item.key().length + (long) item.value().length;
        }
        return sum;
    }

    private static long ofRoom(Frame.CreditUpdate update) {
        long sum = 0;
        for (Frame.CreditUpdate.Credit free : update.workers()) {
            sum += ELEMENT + free.group().length() + free.worker().length();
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
