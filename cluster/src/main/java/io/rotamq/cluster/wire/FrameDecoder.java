package io.rotamq.cluster.wire;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Answer;
import io.rotamq.core.cluster.link.Frame.CreditUpdate;
import io.rotamq.core.cluster.link.Frame.Directed;
import io.rotamq.core.cluster.link.Frame.Flush;
import io.rotamq.core.cluster.link.Frame.Flushed;
import io.rotamq.core.cluster.link.Frame.Handover;
import io.rotamq.core.cluster.link.Frame.KeyLockQuery;
import io.rotamq.core.cluster.link.Frame.KeyLockReport;
import io.rotamq.core.cluster.link.Frame.KeyQueueMessage;
import io.rotamq.core.cluster.link.Frame.KeyReleased;
import io.rotamq.core.cluster.link.Frame.Leaving;
import io.rotamq.core.cluster.link.Frame.Moved;
import io.rotamq.core.cluster.link.Frame.NonShared;
import io.rotamq.core.cluster.link.Frame.RepeatedRequest;
import io.rotamq.core.cluster.link.Frame.Retained;
import io.rotamq.core.cluster.link.Frame.RetainedDigest;
import io.rotamq.core.cluster.link.Frame.RetainedWanted;
import io.rotamq.core.cluster.link.Frame.Session;
import io.rotamq.core.cluster.link.Frame.SessionRequest;
import io.rotamq.core.cluster.link.Frame.Unclaimed;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the frames that {@link FrameEncoder} writes. */
public final class FrameDecoder {
    /** A lower bound on an encoded message: flags, topic, publisher and payload. */
    private static final int SMALLEST_MESSAGE = 5;

    private FrameDecoder() {}

    /** Decodes the reader's current frame; null if this release does not know its type. */
    public static @Nullable Frame read(int type, WireReader in) throws BadFrameException {
        Frame frame = body(type, in);
        if (frame == null) {
            in.skip();
        } else {
            in.finish();
        }
        return frame;
    }

    private static @Nullable Frame body(int type, WireReader in) throws BadFrameException {
        return switch (type) {
            case FrameType.NON_SHARED -> new NonShared(in.varint(), message(in));
            case FrameType.DIRECTED ->
                    new Directed(
                            in.varint(),
                            in.text(),
                            in.text(),
                            in.varint(),
                            in.varint(),
                            in.flag(),
                            in.flag(),
                            message(in));
            case FrameType.ANSWER -> new Answer(in.varint(), verdict(in), in.varint32());
            case FrameType.KEY_RELEASED -> new KeyReleased(in.text(), in.u64());
            case FrameType.CREDIT_UPDATE -> update(in);
            case FrameType.KEY_QUEUE_MESSAGE ->
                    new KeyQueueMessage(
                            in.varint(),
                            in.text(),
                            in.varint(),
                            in.varint(),
                            in.flag(),
                            message(in));
            case FrameType.KEY_LOCK_QUERY -> new KeyLockQuery(in.text(), in.varint());
            case FrameType.KEY_LOCK_REPORT ->
                    new KeyLockReport(in.text(), in.varint(), in.varint(), messages(in), in.flag());
            case FrameType.LEAVING -> new Leaving(in.varint());
            case FrameType.SESSION_REQUEST -> take(in);
            case FrameType.REPEATED_REQUEST -> new RepeatedRequest(take(in));
            case FrameType.UNCLAIMED -> new Unclaimed(in.varint(), in.text());
            case FrameType.SESSION -> new Session(in.varint(), in.flag(), items(in), in.flag());
            case FrameType.HANDOVER -> new Handover(in.varint(), in.text(), items(in), in.flag());
            case FrameType.MOVED -> new Moved(in.varint(), verdict(in), in.varint());
            case FrameType.FLUSH -> new Flush(in.varint(), in.varint());
            case FrameType.FLUSHED -> new Flushed(in.varint());
            case FrameType.RETAINED -> new Retained(in.varint(), message(in), version(in));
            case FrameType.RETAINED_DIGEST -> digest(in);
            case FrameType.RETAINED_WANTED -> new RetainedWanted(texts(in));
            case FrameType.OPAQUE -> new Frame.Opaque(in.varint32(), in.blob());
            default -> null;
        };
    }

    private static CreditUpdate update(WireReader in) throws BadFrameException {
        int count = in.count(4);
        List<CreditUpdate.Credit> workers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            workers.add(new CreditUpdate.Credit(in.text(), in.text(), in.varint(), in.varint32()));
        }
        return new CreditUpdate(workers);
    }

    private static RetainedDigest digest(WireReader in) throws BadFrameException {
        int count = in.count(3);
        List<RetainedDigest.Known> topics = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            topics.add(new RetainedDigest.Known(in.text(), version(in)));
        }
        return new RetainedDigest(topics, in.flag());
    }

    private static List<SnapshotItems.Item> items(WireReader in) throws BadFrameException {
        int count = in.count(3);
        List<SnapshotItems.Item> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(new SnapshotItems.Item(in.text(), in.blob(), in.blob()));
        }
        return items;
    }

    private static List<String> texts(WireReader in) throws BadFrameException {
        int count = in.count(1);
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            texts.add(in.text());
        }
        return texts;
    }

    private static List<ForwardedMessage> messages(WireReader in) throws BadFrameException {
        int count = in.count(SMALLEST_MESSAGE);
        List<ForwardedMessage> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(message(in));
        }
        return messages;
    }

    private static Version version(WireReader in) throws BadFrameException {
        return new Version(in.varint(), in.text());
    }

    private static ForwardedMessage message(WireReader in) throws BadFrameException {
        int flags = in.u8();
        int qos = flags & FrameEncoder.QOS;
        if (qos > 2 || flags >= FrameEncoder.PROPERTIES << 1) {
            throw new BadFrameException("invalid message flags: " + flags);
        }
        TopicName topic = in.topic();
        String publisher = in.text();
        long identity = in.u64();
        long expiry = (flags & FrameEncoder.EXPIRES) != 0 ? in.varint() : -1;
        long remaining =
                (flags & FrameEncoder.REMAINS) != 0 ? in.varint() : ForwardedMessage.FOREVER;
        byte[] properties =
                (flags & FrameEncoder.PROPERTIES) != 0 ? in.blob() : Publish.NO_PROPERTIES;
        boolean retain = (flags & FrameEncoder.RETAIN) != 0;
        Publish publish = new Publish(topic, in.blob(), qos, retain, false, 0, expiry, properties);
        return new ForwardedMessage(publish, publisher, identity, remaining);
    }

    private static Verdict verdict(WireReader in) throws BadFrameException {
        int code = in.u8();
        return switch (code) {
            case 0 -> Verdict.ACCEPTED;
            case 1 -> Verdict.GONE;
            case 2 -> Verdict.BUSY;
            case 3 -> Verdict.TOO_LARGE;
            case 4 -> Verdict.UNSTORABLE;
            case 5 -> Verdict.NOT_OWNER;
            default -> throw new BadFrameException("verdict " + code);
        };
    }

    private static SessionRequest take(WireReader in) throws BadFrameException {
        return new SessionRequest(in.varint(), in.text(), in.varint(), in.flag(), in.u64());
    }
}
