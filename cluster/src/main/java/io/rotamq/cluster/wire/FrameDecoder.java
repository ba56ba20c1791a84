package io.rotamq.cluster.wire;

import io.rotamq.core.durable.Luggage;
import io.rotamq.core.link.Carried;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.Answer;
import io.rotamq.core.link.Frame.Directed;
import io.rotamq.core.link.Frame.Flush;
import io.rotamq.core.link.Frame.Flushed;
import io.rotamq.core.link.Frame.Handover;
import io.rotamq.core.link.Frame.Lane;
import io.rotamq.core.link.Frame.LanesHeld;
import io.rotamq.core.link.Frame.LanesWanted;
import io.rotamq.core.link.Frame.Leaving;
import io.rotamq.core.link.Frame.Moved;
import io.rotamq.core.link.Frame.Over;
import io.rotamq.core.link.Frame.Plain;
import io.rotamq.core.link.Frame.Reminder;
import io.rotamq.core.link.Frame.Retained;
import io.rotamq.core.link.Frame.RetainedDigest;
import io.rotamq.core.link.Frame.RetainedWanted;
import io.rotamq.core.link.Frame.Room;
import io.rotamq.core.link.Frame.Session;
import io.rotamq.core.link.Frame.Take;
import io.rotamq.core.link.Frame.Unclaimed;
import io.rotamq.core.link.Frame.Verdict;
import io.rotamq.core.link.Frame.Version;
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
            case FrameType.PLAIN -> new Plain(in.varint(), message(in));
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
            case FrameType.OVER -> new Over(in.text(), in.u64());
            case FrameType.ROOM -> room(in);
            case FrameType.LANE ->
                    new Lane(
                            in.varint(),
                            in.text(),
                            in.varint(),
                            in.varint(),
                            in.flag(),
                            message(in));
            case FrameType.LANES_WANTED -> new LanesWanted(in.text(), in.varint());
            case FrameType.LANES_HELD ->
                    new LanesHeld(in.text(), in.varint(), in.varint(), messages(in), in.flag());
            case FrameType.LEAVING -> new Leaving(in.varint());
            case FrameType.TAKE -> take(in);
            case FrameType.REMINDER -> new Reminder(take(in));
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

    private static Room room(WireReader in) throws BadFrameException {
        int count = in.count(4);
        List<Room.Free> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new Room.Free(in.text(), in.text(), in.varint(), in.varint32()));
        }
        return new Room(members);
    }

    private static RetainedDigest digest(WireReader in) throws BadFrameException {
        int count = in.count(3);
        List<RetainedDigest.Known> topics = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            topics.add(new RetainedDigest.Known(in.text(), version(in)));
        }
        return new RetainedDigest(topics, in.flag());
    }

    private static List<Luggage.Item> items(WireReader in) throws BadFrameException {
        int count = in.count(3);
        List<Luggage.Item> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            items.add(new Luggage.Item(in.text(), in.blob(), in.blob()));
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

    private static List<Carried> messages(WireReader in) throws BadFrameException {
        int count = in.count(SMALLEST_MESSAGE);
        List<Carried> messages = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            messages.add(message(in));
        }
        return messages;
    }

    private static Version version(WireReader in) throws BadFrameException {
        return new Version(in.varint(), in.text());
    }

    private static Carried message(WireReader in) throws BadFrameException {
        int flags = in.u8();
        int qos = flags & FrameEncoder.QOS;
        if (qos > 2 || flags >= FrameEncoder.PROPERTIES << 1) {
            throw new BadFrameException("invalid message flags: " + flags);
        }
        TopicName topic = in.topic();
        String publisher = in.text();
        long identity = in.u64();
        long expiry = (flags & FrameEncoder.EXPIRES) != 0 ? in.varint() : -1;
        long remaining = (flags & FrameEncoder.REMAINS) != 0 ? in.varint() : Carried.FOREVER;
        byte[] properties =
                (flags & FrameEncoder.PROPERTIES) != 0 ? in.blob() : Publish.NO_PROPERTIES;
        boolean retain = (flags & FrameEncoder.RETAIN) != 0;
        Publish publish = new Publish(topic, in.blob(), qos, retain, false, 0, expiry, properties);
        return new Carried(publish, publisher, identity, remaining);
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

    private static Take take(WireReader in) throws BadFrameException {
        return new Take(in.varint(), in.text(), in.varint(), in.flag(), in.u64());
    }
}
