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
import java.util.List;

/** Writes the core's frames in version 2; {@link FrameDecoder} reads them. */
public final class FrameEncoder {
    static final int QOS = 3;
    static final int RETAIN = 1 << 2;
    static final int EXPIRES = 1 << 3;
    static final int REMAINS = 1 << 4;
    static final int PROPERTIES = 1 << 5;

    private FrameEncoder() {}

    public static void write(Frame frame, WireWriter out) {
        switch (frame) {
            case Plain plain -> message(out.begin(FrameType.PLAIN).varint(plain.id()), plain);
            case Directed directed -> directed(out.begin(FrameType.DIRECTED), directed);
            case Answer answer ->
                    out.begin(FrameType.ANSWER)
                            .varint(answer.id())
                            .u8(code(answer.verdict()))
                            .varint32(answer.free());
            case Over over -> out.begin(FrameType.OVER).text(over.group()).u64(over.message());
            case Room room -> room(out.begin(FrameType.ROOM), room);
            case Lane lane ->
                    message(
                            out.begin(FrameType.LANE)
                                    .varint(lane.id())
                                    .text(lane.group())
                                    .varint(lane.after())
                                    .varint(lane.seniority())
                                    .flag(lane.stored()),
                            lane.message());
            case LanesWanted wanted ->
                    out.begin(FrameType.LANES_WANTED).text(wanted.group()).varint(wanted.round());
            case LanesHeld held -> {
                out.begin(FrameType.LANES_HELD)
                        .text(held.group())
                        .varint(held.round())
                        .varint(held.adopted());
                messages(out, held.held());
                out.flag(held.last());
            }
            case Leaving leaving -> out.begin(FrameType.LEAVING).varint(leaving.incarnation());
            case Take take -> take(out.begin(FrameType.TAKE), take);
            case Reminder(var take) -> take(out.begin(FrameType.REMINDER), take);
            case Unclaimed(var id, var clientId) ->
                    out.begin(FrameType.UNCLAIMED).varint(id).text(clientId);
            case Session session -> session(out.begin(FrameType.SESSION), session);
            case Handover handover -> handover(out.begin(FrameType.HANDOVER), handover);
            case Moved moved ->
                    out.begin(FrameType.MOVED)
                            .varint(moved.id())
                            .u8(code(moved.verdict()))
                            .varint(moved.revision());
            case Flush flush ->
                    out.begin(FrameType.FLUSH).varint(flush.id()).varint(flush.revision());
            case Flushed flushed -> out.begin(FrameType.FLUSHED).varint(flushed.id());
            case Retained retained -> {
                message(out.begin(FrameType.RETAINED).varint(retained.id()), retained.message());
                version(out, retained.version());
            }
            case RetainedDigest digest -> digest(out.begin(FrameType.RETAINED_DIGEST), digest);
            case RetainedWanted wanted ->
                    texts(out.begin(FrameType.RETAINED_WANTED), wanted.topics());
            case Frame.Opaque(var channel, var body) ->
                    out.begin(FrameType.OPAQUE).varint32(channel).blob(body);
        }
        out.finish();
    }

    private static void message(WireWriter out, Plain plain) {
        message(out, plain.message());
    }

    private static void directed(WireWriter out, Directed directed) {
        out.varint(directed.id())
                .text(directed.group())
                .text(directed.member())
                .varint(directed.joined())
                .varint(directed.view())
                .flag(directed.held())
                .flag(directed.stored());
        message(out, directed.message());
    }

    private static void room(WireWriter out, Room room) {
        out.varint(room.members().size());
        for (Room.Free free : room.members()) {
            out.text(free.group()).text(free.member()).varint(free.joined()).varint32(free.free());
        }
    }

    private static void session(WireWriter out, Session session) {
        out.varint(session.id()).flag(session.willDue());
        items(out, session.items());
        out.flag(session.last());
    }

    private static void handover(WireWriter out, Handover handover) {
        out.varint(handover.id()).text(handover.clientId());
        items(out, handover.items());
        out.flag(handover.last());
    }

    private static void digest(WireWriter out, RetainedDigest digest) {
        out.varint(digest.topics().size());
        for (RetainedDigest.Known known : digest.topics()) {
            version(out.text(known.topic()), known.version());
        }
        out.flag(digest.last());
    }

    private static void items(WireWriter out, List<Luggage.Item> items) {
        out.varint(items.size());
        for (Luggage.Item item : items) {
            out.text(item.kind()).blob(item.key()).blob(item.value());
        }
    }

    private static void texts(WireWriter out, List<String> texts) {
        out.varint(texts.size());
        for (String text : texts) {
            out.text(text);
        }
    }

    private static void messages(WireWriter out, List<Carried> messages) {
        out.varint(messages.size());
        for (Carried message : messages) {
            message(out, message);
        }
    }

    private static void version(WireWriter out, Version version) {
        out.varint(version.time()).text(version.node());
    }

    private static void message(WireWriter out, Carried carried) {
        Publish publish = carried.publish();
        boolean expires = publish.messageExpiry() >= 0;
        boolean remains = carried.remaining() != Carried.FOREVER;
        boolean properties = publish.properties().length > 0;
        out.u8(
                publish.qos()
                        | (publish.retain() ? RETAIN : 0)
                        | (expires ? EXPIRES : 0)
                        | (remains ? REMAINS : 0)
                        | (properties ? PROPERTIES : 0));
        out.topic(publish.topic()).text(carried.publisher()).u64(carried.identity());
        if (expires) {
            out.varint(publish.messageExpiry());
        }
        if (remains) {
            out.varint(carried.remaining());
        }
        if (properties) {
            out.blob(publish.properties());
        }
        out.blob(publish.payload());
    }

    private static int code(Verdict verdict) {
        return switch (verdict) {
            case ACCEPTED -> 0;
            case GONE -> 1;
            case BUSY -> 2;
            case TOO_LARGE -> 3;
            case UNSTORABLE -> 4;
            case NOT_OWNER -> 5;
        };
    }

    private static void take(WireWriter out, Take take) {
        out.varint(take.id())
                .text(take.clientId())
                .varint(take.epoch())
                .flag(take.discard())
                .u64(take.will());
    }
}
